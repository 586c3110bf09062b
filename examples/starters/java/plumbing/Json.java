package plumbing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/** Writes JSON, since the JDK cannot. The text is ASCII, so its characters are also its bytes. */
final class Json {
  /** Builds a JSON object from alternating names and values. */
  static Map<String, Object> object(Object... namesAndValues) {
    var object = new LinkedHashMap<String, Object>();
    for (int at = 0; at < namesAndValues.length; at += 2) {
      object.put((String) namesAndValues[at], namesAndValues[at + 1]);
    }
    return object;
  }

  static byte[] line(Object value) {
    return (write(value) + "\n").getBytes(UTF_8);
  }

  static String write(Object value) {
    if (value instanceof String text) return quote(text);
    if (value instanceof Record record) return write(Records.fieldsOf(record));
    if (value instanceof Collection<?> items) {
      var out = new StringJoiner(",", "[", "]");
      for (Object item : items) out.add(write(item));
      return out.toString();
    }
    if (value instanceof Map<?, ?> map) {
      var out = new StringJoiner(",", "{", "}");
      map.forEach((name, field) -> out.add(write(name) + ":" + write(field)));
      return out.toString();
    }
    return String.valueOf(value);
  }

  private static String quote(String text) {
    var out = new StringBuilder("\"");
    for (char letter : text.toCharArray()) {
      if (letter == '"' || letter == '\\') out.append('\\').append(letter);
      else if (letter >= ' ' && letter <= '~') out.append(letter);
      else out.append("\\u").append(HexFormat.of().toHexDigits(letter));
    }
    return out.append('"').toString();
  }
}
