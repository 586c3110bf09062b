package raft;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/** Just enough JSON for the API: flat objects whose values are strings or null. */
final class Json {
  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  /** Parses an object, and throws {@link IllegalArgumentException} for any other input. */
  static Map<String, String> parse(String text) {
    var in = new Json(text);
    var fields = new HashMap<String, String>();
    require(in.accept("{"));
    if (!in.accept("}")) {
      do {
        String name = in.string();
        require(in.accept(":"));
        fields.put(name, in.accept("null") ? null : in.string());
      } while (in.accept(","));
      require(in.accept("}"));
    }
    in.skipSpace();
    require(in.at == text.length());
    return fields;
  }

  static String quote(String value) {
    if (value == null) return "null";
    var out = new StringBuilder("\"");
    for (char c : value.toCharArray()) {
      if (c == '"' || c == '\\') out.append('\\').append(c);
      else if (c < ' ') out.append("\\u").append(HexFormat.of().toHexDigits(c));
      else out.append(c);
    }
    return out.append('"').toString();
  }

  private String string() {
    require(accept("\""));
    var out = new StringBuilder();
    for (char c = next(); c != '"'; c = next()) {
      require(c >= ' ');
      out.append(c == '\\' ? escape() : c);
    }
    return out.toString();
  }

  private char escape() {
    char c = next();
    if (c == 'u') {
      int code = 0;
      for (int i = 0; i < 4; i++) code = code * 16 + HexFormat.fromHexDigit(next());
      return (char) code;
    }
    int index = "\"\\/bfnrt".indexOf(c);
    require(index >= 0);
    return "\"\\/\b\f\n\r\t".charAt(index);
  }

  private char next() {
    require(at < text.length());
    return text.charAt(at++);
  }

  private boolean accept(String token) {
    skipSpace();
    boolean found = text.startsWith(token, at);
    if (found) at += token.length();
    return found;
  }

  private void skipSpace() {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) at++;
  }

  private static void require(boolean condition) {
    if (!condition) throw new IllegalArgumentException("Expected an object of strings");
  }
}
