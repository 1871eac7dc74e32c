import java.io.*;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.concurrent.*;
import org.I0Itec.zkclient.ZkClient;
import org.I0Itec.zkclient.serialize.BytesPushThroughSerializer;

/**
 * Has ZkClient store objects under /java with its default serializer. It then reads each one back, and
 * prints its name and, in Base64, the lines that reflection and the collections' own methods give.
 * Arguments: the connect string, a seed, and the number of random values.
 */
public class ZkClientValues {
  enum Mode { FAST, SAFE { } }

  static class Base implements Serializable {
    long id = Long.MIN_VALUE;
  }

  static class Config extends Base {
    String url = "jdbc:mysql://10.0.0.7:3306/orders";
    String password = "hunter2";
    int maxPool = 40;
    float ratio = 0.1f;
    boolean isOn = true;
    char grade = '中';
    Mode mode = Mode.SAFE;
    Object extra;
  }

  static class Limits extends HashMap<Object, Object> {
    short burst = 5;
  }

  static Random random;

  public static void main(String[] args) throws Exception {
    random = new Random(Long.parseLong(args[1]));
    Map<String, Object> values = new LinkedHashMap<>();
    Config config = new Config();
    config.extra = Map.of("eu", List.of("订单库😀", 7));
    values.put("config", config);
    values.put("integer", 200);
    for (int i = 0; i < Integer.parseInt(args[2]); i++) values.put("random" + i, container(3));

    ZkClient client = new ZkClient(args[0], 30_000, 60_000);
    ZkClient raw = new ZkClient(args[0], 30_000, 60_000, new BytesPushThroughSerializer());
    client.createPersistent("/java");
    for (Map.Entry<String, Object> entry : values.entrySet()) {
      String path = "/java/" + entry.getKey();
      client.createPersistent(path, entry.getValue());
      StringBuilder lines = new StringBuilder();
      byte[] stored = raw.readData(path);
      list("", new ObjectInputStream(new ByteArrayInputStream(stored)).readObject(), lines);
      byte[] text = lines.toString().getBytes(StandardCharsets.UTF_8);
      System.out.println("stored " + path + " " + Base64.getEncoder().encodeToString(text));
    }

    client.createPersistent("/java/time", new Object[] {java.time.ZoneId.of("Europe/Berlin"), 3});
    // Each pair differs only in bytes that a class writes itself, and that aren't text.
    for (int i = 0; i < 2; i++) {
      java.time.LocalDateTime time = java.time.LocalDateTime.of(2026 + i, 1, 2, 3, 4, 5);
      byte[] large = new byte[5_000];
      large[4_000] = (byte) i;
      client.createPersistent("/java/local" + i, time);
      client.createPersistent("/java/zoned" + i, time.atZone(java.time.ZoneId.of("Europe/Berlin")));
      client.createPersistent("/java/instant" + i, java.time.Instant.ofEpochSecond(i));
      client.createPersistent("/java/duration" + i, java.time.Duration.ofSeconds(i));
      client.createPersistent("/java/timestamp" + i, new java.sql.Timestamp(1_000L * i));
      client.createPersistent("/java/large" + i, large);
    }

    Config cycle = new Config();
    cycle.extra = cycle;
    client.createPersistent("/java/cycle", cycle);
    Object[] deep = {"at the bottom"};
    for (int i = 0; i < 300; i++) deep = new Object[] {deep};
    client.createPersistent("/java/deep", deep);
    client.close();
    raw.close();
  }

  static Object scalar() {
    Object[] choices = {
      random.nextInt(), random.nextLong(), (short) random.nextInt(), (byte) random.nextInt(),
      random.nextBoolean(), random.nextInt(1000) + 0.25, random.nextInt(1000) + 0.3f,
      new BigInteger(100, random).negate(), BigDecimal.valueOf(random.nextInt(), 12),
      new Date(1_000L * random.nextInt(2_000_000_000) + 1), Mode.values()[random.nextInt(2)],
      "", "{\"a\": \"b\\c\"}", "é中😀" + random.nextInt(), "x".repeat(random.nextInt(20) == 0 ? 70_000 : 3),
    };
    return choices[random.nextInt(choices.length)];
  }

  static Object any(int depth) {
    return depth > 0 && random.nextBoolean() ? container(depth) : scalar();
  }

  static Object container(int depth) {
    List<Object> list = new ArrayList<>();
    Map<Object, Object> map = new HashMap<>();
    Map<Object, Object> byName = new HashMap<>();
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      list.add(any(depth - 1));
      map.put(scalar(), any(depth - 1));
      byName.put("key" + i, any(depth - 1));
    }

    Config config = new Config();
    config.extra = list.get(0);
    Limits limits = new Limits();
    limits.putAll(map);
    Properties properties = new Properties();
    properties.putAll(byName);
    List<Object> withNull = new LinkedList<>(list);
    withNull.add(0, null);
    Object[] choices = {
      config, list, withNull, list.toArray(), new int[] {1, -2}, new Vector<>(list), new ArrayDeque<>(list),
      Arrays.asList(list.toArray()), List.copyOf(list), Collections.unmodifiableList(list),
      Collections.synchronizedList(list), Collections.singletonList(list.get(0)), new ArrayList<>(),
      new CopyOnWriteArrayList<>(list), new LinkedHashSet<>(map.keySet()), new TreeSet<>(byName.keySet()),
      map, limits, properties, new LinkedHashMap<>(map), new TreeMap<>(byName), new Hashtable<>(map),
      new ConcurrentHashMap<>(map), new ConcurrentSkipListMap<>(byName), Map.copyOf(map),
      Collections.unmodifiableMap(map), Collections.singletonMap("only", list.get(0)),
      new EnumMap<>(Map.of(Mode.FAST, list.get(0))),
    };
    return choices[random.nextInt(choices.length)];
  }

  static String format(Object value) {
    if (value instanceof String || value instanceof Character) return "\"" + value + "\"";
    if (value instanceof Date) return ((Date) value).toInstant().toString();
    if (value instanceof BigDecimal) return ((BigDecimal) value).toPlainString();
    boolean isScalar = value == null || value instanceof Number || value instanceof Boolean || value instanceof Enum;
    return isScalar ? String.valueOf(value) : null;
  }

  static void list(String path, Object value, StringBuilder lines) throws Exception {
    String text = value instanceof Collection && ((Collection<?>) value).isEmpty() ? "<empty>" : format(value);
    if (text != null) {
      lines.append(path.isEmpty() ? "value" : path).append(" = ").append(text).append("\n");
      return;
    }

    Object array = value instanceof Collection ? ((Collection<?>) value).toArray() : value;
    if (array.getClass().isArray()) {
      for (int i = 0; i < Array.getLength(array); i++) list(path + "[" + i + "]", Array.get(array, i), lines);
    } else if (value instanceof Map) {
      for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
        list(path + "[" + format(entry.getKey()) + "]", entry.getValue(), lines);
      }
    }

    for (Class<?> type = value.getClass(); type.getName().startsWith("ZkClientValues"); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())) continue;
        list((path.isEmpty() ? "" : path + ".") + field.getName(), field.get(value), lines);
      }
    }
  }
}
