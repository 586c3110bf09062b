package plumbing;

import java.util.Map;

/** An HTTP response. The ETag may be null. */
record Response(int status, Map<String, Object> body, String etag) {
  Response(int status, Map<String, Object> body) {
    this(status, body, null);
  }

  static Response of(Configuration config) {
    var body = Records.fieldsOf(config);
    body.put("joint", config.joint()); // even if it is null
    return new Response(200, body, "\"" + config.index() + "\"");
  }

  static Response problem(int status, String type, String title) {
    return new Response(status, Json.object("type", type, "title", title, "status", status));
  }
}
