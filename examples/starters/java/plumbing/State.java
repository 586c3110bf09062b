package plumbing;

import java.util.Map;

/** The contents of a snapshot (lab 5). */
public record State(Registers.Dump registers, Map<String, Session> sessions) {
  public String encode() {
    return Json.write(this);
  }

  public static State decode(String data) {
    return Records.decode(JsonParser.parseObject(data), State.class);
  }
}
