package plumbing;

import static plumbing.Validation.*;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** The HTTP API (docs/reference/contract.md). It passes each valid request to Raft. */
public final class HttpApi {
  private static final Pattern REGISTER = Pattern.compile("/registers/([^/]*)(/cas)?");
  private static final Pattern IDEMPOTENCY_KEY = Pattern.compile("(.+)/([0-9]{1,15})");
  private static final Pattern ETAG = Pattern.compile("\"([0-9]{1,9})\"");

  private final Handlers raft;
  private final List<String> features;

  private HttpApi(Handlers raft, List<String> features) {
    this.raft = raft;
    this.features = features;
  }

  public static void serveClients(Handlers raft, List<String> features) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true"); // send responses without delay
    System.setProperty("sun.net.httpserver.maxIdleConnections", "1024");
    System.setProperty("sun.net.httpserver.idleInterval", "300");
    var server = HttpServer.create(Settings.addressOf(Settings.LISTEN_CLIENT), 256);
    server.createContext("/", new HttpApi(raft, features)::handle);
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
  }

  private void handle(HttpExchange request) throws IOException {
    try {
      reply(request, route(request));
    } catch (Problem problem) {
      reply(request, problem.response);
    } finally {
      request.close();
    }
  }

  private Response route(HttpExchange request) throws Problem, IOException {
    String path = request.getRequestURI().getRawPath();
    var register = REGISTER.matcher(path);
    if (register.matches()) {
      String key = register.group(1);
      return register.group(2) == null ? readOrWrite(request, key) : compareAndSet(request, key);
    }
    return switch (path) {
      case "/status" -> {
        allow(request, "GET", "HEAD");
        yield Events.get(() -> Status.report(raft, features));
      }
      case "/snapshot" -> {
        allow(request, "POST");
        authorize(request);
        require("snapshot");
        Events.run(raft::takeSnapshot);
        yield new Response(202, Map.of());
      }
      case "/membership" -> membership(request);
      default -> throw new Problem(404, "not-found", "there is no " + path + " here");
    };
  }

  private Response readOrWrite(HttpExchange request, String encodedKey)
      throws Problem, IOException {
    allow(request, "GET", "HEAD", "PUT");
    String key = keyOf(encodedKey);
    if (!request.getRequestMethod().equals("PUT")) {
      return Client.call(client -> raft.onRead(key, client));
    }
    return submit(request, "write", key, null, valueOf(bodyOf(request, "value"), "value"));
  }

  private Response compareAndSet(HttpExchange request, String encodedKey)
      throws Problem, IOException {
    allow(request, "POST");
    String key = keyOf(encodedKey);
    var body = bodyOf(request, "from", "to");
    String from = body.get("from") == null ? null : valueOf(body, "from");
    return submit(request, "cas", key, from, valueOf(body, "to"));
  }

  private Response submit(HttpExchange request, String op, String key, String from, String value)
      throws Problem {
    String header = request.getRequestHeaders().getFirst("idempotency-key");
    String clientId = null;
    long sequence = 0;
    if (header != null) {
      var parts = IDEMPOTENCY_KEY.matcher(header);
      if (!parts.matches()) {
        throw Problem.badRequest("Idempotency-Key must be a client and a number, such as c7/42");
      }
      clientId = parts.group(1);
      sequence = Long.parseLong(parts.group(2));
    }
    var command = new Command(op, key, from, value, clientId, sequence);
    return Client.call(client -> raft.onWrite(command, client));
  }

  private Response membership(HttpExchange request) throws Problem, IOException {
    allow(request, "GET", "HEAD", "PUT");
    if (!request.getRequestMethod().equals("PUT")) {
      require("membership");
      return Events.get(() -> Response.of(raft.membership()));
    }
    authorize(request);
    require("membership");
    String title = "If-Match must have the ETag of GET /membership";
    String header = request.getRequestHeaders().getFirst("if-match");
    if (header == null) throw new Problem(428, "precondition-required", title);
    var members = membersOf(bodyOf(request, "voters", "learners"));
    var index = ETAG.matcher(header);
    if (!index.matches()) throw new Problem(412, "stale-configuration", title);
    return Client.call(client -> raft.onChange(members, Integer.parseInt(index.group(1)), client));
  }

  private void require(String feature) throws Problem {
    if (features.contains(feature)) return;
    throw new Problem(501, "unsupported", "this node does not list the feature " + feature);
  }

  private static void reply(HttpExchange request, Response response) throws IOException {
    byte[] bytes = Json.line(response.body());
    boolean isHead = request.getRequestMethod().equals("HEAD");
    String type = response.status() < 400 ? "application/json" : "application/problem+json";
    request.getResponseHeaders().set("content-type", type);
    if (response.etag() != null) request.getResponseHeaders().set("etag", response.etag());
    request.sendResponseHeaders(response.status(), isHead ? -1 : bytes.length);
    if (!isHead) request.getResponseBody().write(bytes);
  }
}
