package raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import raft.Command.Kind;

/** The routes for clients. */
record HttpApi(Supplier<Status> status, Function<Command, Outcome> execute) {
  private static final Pattern ROUTE = Pattern.compile("/registers/([^/]*)(/cas)?");
  private static final Pattern KEY = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._-]{1,256}");
  private static final int MAX_VALUE = 65_536;
  private static final int MAX_BODY = 2 << 20;

  private static final class Problem extends Exception {
    private static final long serialVersionUID = 1;
    final int code;

    Problem(int code, String type) {
      this(code, type, "");
    }

    Problem(int code, String type, String extraFields) {
      super("{\"type\":\"" + type + "\",\"status\":" + code + extraFields + "}", null, false, false);
      this.code = code;
    }
  }

  void listen(InetSocketAddress address) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    System.setProperty("sun.net.httpserver.maxIdleConnections", "4096");
    System.setProperty("sun.net.httpserver.idleInterval", "600");
    System.setProperty("sun.net.httpserver.drainAmount", String.valueOf(8 * MAX_BODY));
    HttpServer server = HttpServer.create(address, 1024);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", this::handle);
    server.start();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      try {
        respond(exchange, 200, "application/json", route(exchange));
      } catch (Problem problem) {
        respond(exchange, problem.code, "application/problem+json", problem.getMessage());
      }
    }
  }

  private String route(HttpExchange exchange) throws IOException, Problem {
    String path = exchange.getRequestURI().getRawPath();
    String method = exchange.getRequestMethod();
    if (path.equals("/status")) {
      if (!method.equals("GET")) throw new Problem(405, "method-not-allowed");
      return status.get().toJson();
    }
    if (Set.of("/membership", "/snapshot", "/leader").contains(path)) {
      throw new Problem(501, "unsupported");
    }
    var match = ROUTE.matcher(path);
    if (!match.matches()) throw new Problem(404, "not-found");
    boolean cas = match.group(2) != null;
    if (!(cas ? Set.of("POST") : Set.of("GET", "PUT")).contains(method)) {
      throw new Problem(405, "method-not-allowed");
    }
    String key = URLDecoder.decode(match.group(1), UTF_8);
    if (!KEY.matcher(key).matches()) throw new Problem(400, "bad-request");
    if (method.equals("GET")) {
      return "{\"value\":" + Json.quote(run(Kind.READ, key, null, null).value()) + "}";
    }
    if (method.equals("PUT")) {
      run(Kind.WRITE, key, null, value(body(exchange, "value").get("value")));
      return "{}";
    }
    Map<String, String> body = body(exchange, "from", "to");
    String from = body.get("from") == null ? null : value(body.get("from"));
    Outcome.Done done = run(Kind.CAS, key, from, value(body.get("to")));
    if (done.changed()) return "{\"swapped\":true}";
    return "{\"swapped\":false,\"value\":" + Json.quote(done.value()) + "}";
  }

  private Outcome.Done run(Kind kind, String key, String from, String to) throws Problem {
    return switch (execute.apply(new Command(kind, key, from, to))) {
      case Outcome.Done done -> done;
      case Outcome.NotLeader(String leader) ->
          throw new Problem(503, "not-leader", ",\"leader\":" + Json.quote(leader));
      case Outcome.Maybe _ -> throw new Problem(504, "maybe");
    };
  }

  /** Reads a JSON object that has exactly the given fields. */
  private static Map<String, String> body(HttpExchange exchange, String... names)
      throws IOException, Problem {
    String type = exchange.getRequestHeaders().getFirst("Content-Type");
    if (type == null || !type.split(";", 2)[0].strip().equalsIgnoreCase("application/json")) {
      throw new Problem(415, "unsupported-media-type");
    }
    byte[] bytes = exchange.getRequestBody().readNBytes(MAX_BODY + 1);
    if (bytes.length > MAX_BODY) throw new Problem(413, "too-large");
    try {
      var fields = Json.parse(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
      if (!fields.keySet().equals(Set.of(names))) throw new Problem(400, "bad-request");
      return fields;
    } catch (CharacterCodingException | IllegalArgumentException _) {
      throw new Problem(400, "bad-request");
    }
  }

  private static String value(String text) throws Problem {
    if (text == null || !UTF_8.newEncoder().canEncode(text)) throw new Problem(400, "bad-request");
    if (text.getBytes(UTF_8).length > MAX_VALUE) throw new Problem(413, "too-large");
    return text;
  }

  private static void respond(HttpExchange exchange, int code, String type, String json)
      throws IOException {
    byte[] bytes = json.getBytes(UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    boolean head = exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(code, head ? -1 : bytes.length);
    if (!head) exchange.getResponseBody().write(bytes);
  }
}
