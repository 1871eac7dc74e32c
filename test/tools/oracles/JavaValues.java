import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;

/**
 * Converts each line of standard input. Lines are Base64, and text is UTF-8. "write" serializes a
 * string, "list" a list that holds it, and "read" deserializes one. "properties" turns a file into its
 * sorted entries, separated by NUL, or into "invalid".
 */
public class JavaValues {
  public static void main(String[] args) throws Exception {
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      byte[] output = convert(args[0], Base64.getDecoder().decode(line));
      System.out.println(Base64.getEncoder().encodeToString(output));
    }
  }

  static byte[] convert(String action, byte[] input) throws Exception {
    String text = new String(input, StandardCharsets.UTF_8);
    if (action.equals("properties")) return load(text).getBytes(StandardCharsets.UTF_8);
    if (action.equals("read")) {
      Object read = new ObjectInputStream(new ByteArrayInputStream(input)).readObject();
      return ((String) read).getBytes(StandardCharsets.UTF_8);
    }
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try (ObjectOutputStream objects = new ObjectOutputStream(output)) {
      objects.writeObject(action.equals("list") ? Arrays.asList(text) : text);
    }
    return output.toByteArray();
  }

  static String load(String text) throws IOException {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IllegalArgumentException e) {
      return "invalid";
    }
    StringJoiner entries = new StringJoiner("\0");
    new TreeMap<>(properties).forEach((key, value) -> entries.add(key + "\0" + value));
    return entries.toString();
  }
}
