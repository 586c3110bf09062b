package plumbing;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses JSON objects to Map, arrays to List, integers to Long, and other numbers to Double. */
final class JsonParser {
  private static final int DEPTH_MAX = 64;
  private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9][0-9]{0,17})");

  private final String text;
  private int at;

  private JsonParser(String text) {
    this.text = text;
  }

  /** Throws an IllegalArgumentException if the text is not a JSON object. */
  static Map<?, ?> parseObject(String text) {
    var parser = new JsonParser(text);
    parser.check(parser.peek() == '{');
    Object value = parser.value(0);
    parser.check(parser.peek() == 0 && parser.at == text.length());
    return (Map<?, ?>) value;
  }

  private Object value(int depth) {
    check(depth < DEPTH_MAX);
    switch (peek()) {
      case '"' -> {
        return string();
      }
      case '[' -> {
        var list = new ArrayList<>();
        for (at++; peek() != ']'; ) {
          if (!list.isEmpty()) take(',');
          list.add(value(depth + 1));
        }
        at++;
        return list;
      }
      case '{' -> {
        var map = new LinkedHashMap<String, Object>();
        for (at++; peek() != '}'; ) {
          if (!map.isEmpty()) take(',');
          peek();
          String name = string();
          take(':');
          map.put(name, value(depth + 1));
        }
        at++;
        return map;
      }
      default -> {
        return word();
      }
    }
  }

  private Object word() {
    int start = at;
    while (at < text.length() && " \t\r\n,]}".indexOf(text.charAt(at)) < 0) at++;
    String word = text.substring(start, at);
    if (word.equals("null")) return null;
    if (word.equals("true") || word.equals("false")) return word.equals("true");
    if (INTEGER.matcher(word).matches()) return Long.valueOf(word);
    check(word.matches("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?"));
    return Double.valueOf(word);
  }

  private String string() {
    var out = new StringBuilder();
    take('"');
    while (true) {
      char letter = next();
      check(letter >= ' ');
      if (letter == '"') return out.toString();
      if (letter == '\\') letter = escape();
      out.append(letter);
    }
  }

  private char escape() {
    char letter = next();
    if (letter == 'u') {
      check(at + 4 <= text.length());
      at += 4;
      return (char) HexFormat.fromHexDigits(text, at - 4, at);
    }
    int place = "\"\\/bfnrt".indexOf(letter);
    check(place >= 0);
    return "\"\\/\b\f\n\r\t".charAt(place);
  }

  private char peek() {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) at++;
    return at < text.length() ? text.charAt(at) : 0;
  }

  private char next() {
    check(at < text.length());
    return text.charAt(at++);
  }

  private void take(char expected) {
    check(peek() == expected);
    at++;
  }

  private void check(boolean isJson) {
    if (!isJson) throw new IllegalArgumentException("invalid JSON at character " + at);
  }
}
