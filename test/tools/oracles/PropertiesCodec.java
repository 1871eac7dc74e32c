import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;

/**
 * Converts each line of standard input with java.util.Properties. Lines are Base64. "store" turns a
 * UTF-8 value into a file with the property "key", and "load" does the reverse.
 */
public class PropertiesCodec {
  public static void main(String[] args) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      byte[] input = Base64.getDecoder().decode(line);
      Properties properties = new Properties();
      ByteArrayOutputStream output = new ByteArrayOutputStream();
      if (args[0].equals("store")) {
        properties.setProperty("key", new String(input, StandardCharsets.UTF_8));
        properties.store(output, null);
      } else {
        properties.load(new ByteArrayInputStream(input));
        if (properties.size() != 1) throw new IOException("Expected one property: " + properties);
        output.write(properties.getProperty("key").getBytes(StandardCharsets.UTF_8));
      }
      System.out.println(Base64.getEncoder().encodeToString(output.toByteArray()));
    }
  }
}
