package plumbing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks the parts of an HTTP request. */
final class Validation {
  private static final int VALUE_BYTES_MAX = 64 * 1024;
  private static final int BODY_BYTES_MAX = 1024 * 1024;
  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9._-]{1,256}");
  private static final Pattern MEDIA_TYPE =
      Pattern.compile("(?i)application/json *(; *charset=\"?utf-8\"?)?");

  static void allow(HttpExchange request, String... methods) throws Problem {
    if (List.of(methods).contains(request.getRequestMethod())) return;
    throw new Problem(405, "method-not-allowed", "allowed methods: " + String.join(", ", methods));
  }

  static void authorize(HttpExchange request) throws Problem {
    byte[] given = header(request, "authorization").getBytes(UTF_8);
    byte[] expected = ("Bearer " + Settings.CLUSTER_TOKEN).getBytes(UTF_8);
    if (!Settings.CLUSTER_TOKEN.isEmpty() && MessageDigest.isEqual(given, expected)) return;
    throw new Problem(401, "unauthorized", "the request needs the cluster's token");
  }

  static String keyOf(String part) throws Problem {
    String key = URLDecoder.decode(part, UTF_8); // the server has already rejected invalid escapes
    if (KEY.matcher(key).matches() && !key.equals(".") && !key.equals("..")) return key;
    throw Problem.badRequest(
        "a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..");
  }

  /** Parses the body, which must be a JSON object with exactly these fields. */
  static Map<?, ?> bodyOf(HttpExchange request, String... fields) throws Problem, IOException {
    if (!MEDIA_TYPE.matcher(header(request, "content-type")).matches()) {
      throw new Problem(415, "unsupported-media-type", "the body must be application/json");
    }
    byte[] bytes = request.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
    if (bytes.length > BODY_BYTES_MAX) {
      throw new Problem(413, "too-large", "the body is longer than " + BODY_BYTES_MAX + " bytes");
    }
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      var body = JsonParser.parseObject(text);
      if (body.keySet().equals(Set.of(fields))) return body;
    } catch (CharacterCodingException | IllegalArgumentException notJson) {
      // Fall through to the same error as for wrong fields.
    }
    throw Problem.badRequest("the body must be a JSON object with " + String.join(" and ", fields));
  }

  static String valueOf(Map<?, ?> body, String field) throws Problem {
    if (!(body.get(field) instanceof String value)) {
      throw Problem.badRequest(field + " must be a string");
    }
    if (!UTF_8.newEncoder().canEncode(value)) {
      throw Problem.badRequest(field + " contains an unpaired surrogate");
    }
    if (value.getBytes(UTF_8).length <= VALUE_BYTES_MAX) return value;
    throw new Problem(413, "too-large", field + " is longer than " + VALUE_BYTES_MAX + " bytes");
  }

  static Members membersOf(Map<?, ?> body) throws Problem {
    if (!(body.get("voters") instanceof List<?> voters)
        || !(body.get("learners") instanceof List<?> learners)
        || voters.isEmpty()) {
      throw Problem.badRequest("voters and learners must be lists, with at least one voter");
    }
    var names = new HashSet<Object>(voters);
    names.addAll(learners);
    if (!Settings.ADDRESSES.keySet().containsAll(names)
        || names.size() < voters.size() + learners.size()) {
      throw Problem.badRequest("each name must be in RAFT_PEERS, and appear only once");
    }
    return Records.decode(body, Members.class);
  }

  private static String header(HttpExchange request, String name) {
    return Objects.requireNonNullElse(request.getRequestHeaders().getFirst(name), "");
  }
}
