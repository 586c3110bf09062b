import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;

/**
 * A starter node. It implements the HTTP API (docs/contract.md), but no consensus yet.
 *
 * <p>Each node has its own map, so the nodes disagree with each other. Chapters 1 to 3 and 8 are done, and
 * you write chapters 4 to 7.
 */
public final class Node {
  // ---- Chapter 1: the settings from the environment.

  static final String ME = System.getenv("RAFT_ID");
  static final Map<String, Calls.Peer> PEERS = new LinkedHashMap<>(); // the other nodes, by name
  static final List<String> VOTERS = new ArrayList<>(List.of(setting("RAFT_VOTERS", "").split(",")));
  static final InetSocketAddress LISTEN_CLIENT = address(System.getenv("RAFT_LISTEN_CLIENT"));
  static final InetSocketAddress LISTEN_PEER = address(System.getenv("RAFT_LISTEN_PEER"));
  static final Path DATA = Path.of(System.getenv("RAFT_DATA"));
  static final int HEARTBEAT_MS = Integer.parseInt(setting("RAFT_HEARTBEAT_MS", "50"));
  static final String[] ELECTION_MS = setting("RAFT_ELECTION_MS", "150-300").split("-");

  static {
    VOTERS.remove(""); // splitting an empty setting yields one empty string
    for (String peer : System.getenv("RAFT_PEERS").split(",")) {
      String[] nameAndAddress = peer.split("=");
      PEERS.put(nameAndAddress[0], new Calls.Peer(address(nameAndAddress[1]))); // the address that this node dials
    }
  }

  // Only the node ID and the client address matter so far. Your chapters will need the other settings.

  static String setting(String name, String otherwise) {
    return System.getenv().getOrDefault(name, otherwise);
  }

  static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    return new InetSocketAddress(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  /**
   * Prints and flushes a trace line (docs/trace.md), which lets the lab report which Raft rule was violated.
   */
  static void trace(String kind, Object... namesAndValues) {
    if (!setting("RAFT_TRACE", "off").equals("on")) return;
    var line = object("raft", kind);
    line.putAll(object(namesAndValues));
    byte[] bytes = (Json.write(line) + "\n").getBytes(StandardCharsets.UTF_8);
    System.out.write(bytes, 0, bytes.length);
    System.out.flush();
  }

  // ---- Chapter 2: the state machine.

  /** A synchronized map, because each request runs in its own thread. */
  static final class Registers {
    private final Map<String, String> values = new HashMap<>();

    synchronized String read(String key) {
      return values.get(key);
    }

    synchronized Map<String, Object> write(String key, String value) {
      values.put(key, value);
      return object();
    }

    synchronized Map<String, Object> compareAndSet(String key, String from, String to) {
      String current = values.get(key);
      if (!Objects.equals(current, from)) return object("swapped", false, "value", current);
      values.put(key, to);
      return object("swapped", true);
    }
  }

  static final Registers REGISTERS = new Registers();

  // ---- Chapter 3: the HTTP API.

  static final int VALUE_BYTES_MAX = 64 * 1024;
  static final int BODY_BYTES_MAX = 1024 * 1024;

  /** An error response. Chapter 5 explains when each error is allowed. */
  static final class Problem extends Exception {
    final int status;
    final Map<String, Object> body;

    Problem(int status, String type, String title) {
      super(title);
      this.status = status;
      this.body = object("type", type, "title", title, "status", status);
    }
  }

  static Problem badRequest(String title) {
    return new Problem(400, "bad-request", title);
  }

  /** Use this error only if the request was definitely not appended. The leader is null if unknown. */
  static Problem notLeader(String leader) {
    var problem = new Problem(503, "not-leader", ME + " is not the leader");
    problem.body.put("leader", leader);
    return problem;
  }

  /** Use this error once the entry may be in a log, because its outcome is then unknown. */
  static Problem maybe() {
    return new Problem(504, "maybe", "the request may or may not take effect");
  }

  static Map<String, Object> route(HttpExchange request) throws Problem, IOException {
    String path = request.getRequestURI().getRawPath();
    String[] parts = path.split("/", -1);
    boolean isRegister = parts.length > 2 && parts[1].equals("registers");
    if (path.equals("/status")) {
      allow(request, "GET", "HEAD");
      return status();
    }
    if (isRegister && parts.length == 3) {
      allow(request, "GET", "HEAD", "PUT");
      String key = keyOf(parts[2]);
      if (!request.getRequestMethod().equals("PUT")) return object("value", REGISTERS.read(key));
      return REGISTERS.write(key, text(body(request, "value"), "value"));
    }
    if (isRegister && parts.length == 4 && parts[3].equals("cas")) {
      allow(request, "POST");
      String key = keyOf(parts[2]);
      var body = body(request, "from", "to");
      String from = body.get("from") == null ? null : text(body, "from");
      return REGISTERS.compareAndSet(key, from, text(body, "to"));
    }
    throw new Problem(404, "not-found", "there is no " + path + " here");
  }

  static void allow(HttpExchange request, String... methods) throws Problem {
    if (List.of(methods).contains(request.getRequestMethod())) return;
    throw new Problem(405, "method-not-allowed", "allowed methods: " + String.join(", ", methods));
  }

  static String keyOf(String part) throws Problem {
    String key = part;
    for (int at = key.indexOf('%'); at >= 0; at = key.indexOf('%', at + 1)) {
      int letter = Integer.parseInt(key.substring(at + 1, at + 3), 16); // the server has already rejected invalid escapes
      key = key.substring(0, at) + (char) letter + key.substring(at + 3);
    }
    if (key.matches("[A-Za-z0-9._-]{1,256}") && !key.matches("\\.\\.?")) return key;
    throw badRequest("a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..");
  }

  /** Parses the body, which must be a JSON object with exactly these fields. */
  static Map<?, ?> body(HttpExchange request, String... fields) throws Problem, IOException {
    String type = Objects.requireNonNullElse(request.getRequestHeaders().getFirst("content-type"), "");
    if (!type.toLowerCase().matches("application/json *(; *charset=\"?utf-8\"?)?")) {
      throw new Problem(415, "unsupported-media-type", "the body must be application/json");
    }
    byte[] bytes = request.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
    if (bytes.length > BODY_BYTES_MAX) throw new Problem(413, "too-large", "the body is too long");
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      if (Json.read(text) instanceof Map<?, ?> body && body.keySet().equals(Set.of(fields))) return body;
    } catch (CharacterCodingException | IllegalArgumentException notJson) {
      // Fall through to the same error as for wrong fields.
    }
    throw badRequest("the body must be a JSON object with " + String.join(" and ", fields));
  }

  static String text(Map<?, ?> body, String field) throws Problem {
    if (!(body.get(field) instanceof String value)) throw badRequest(field + " must be a string");
    try {
      int bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(value)).remaining();
      if (bytes <= VALUE_BYTES_MAX) return value;
      throw new Problem(413, "too-large", field + " is longer than " + VALUE_BYTES_MAX + " bytes");
    } catch (CharacterCodingException halfOfAPair) {
      throw badRequest(field + " contains an unpaired surrogate");
    }
  }

  static void handle(HttpExchange request) throws IOException {
    try {
      reply(request, 200, "application/json", route(request));
    } catch (Problem problem) {
      reply(request, problem.status, "application/problem+json", problem.body);
    } finally {
      request.close();
    }
  }

  static void reply(HttpExchange request, int status, String type, Object body) throws IOException {
    byte[] bytes = Json.write(body).getBytes(StandardCharsets.UTF_8);
    boolean isHead = request.getRequestMethod().equals("HEAD");
    request.getResponseHeaders().set("content-type", type);
    request.sendResponseHeaders(status, isHead ? -1 : bytes.length);
    if (!isHead) request.getResponseBody().write(bytes);
  }

  public static void main(String[] arguments) throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true"); // send responses without delay
    System.setProperty("sun.net.httpserver.maxIdleConnections", "1024");
    System.setProperty("sun.net.httpserver.idleInterval", "300");
    var server = HttpServer.create(LISTEN_CLIENT, 256);
    server.createContext("/", Node::handle);
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
    Calls.serve(LISTEN_PEER, Map.of("RequestVote", Node::requestVote, "AppendEntries", Node::appendEntries));
    System.out.println(ME + " serves"); // the node's output goes to nodes/<id>.log: print whatever helps you
  }

  // ---- Chapter 4: elections (Raft §5.2, §5.4.1). Your task.
  //
  // Keep the current term, the vote and the role. Start an election if no message from a leader arrives within
  // a random timeout from the range ELECTION_MS:
  //
  //     var response = PEERS.get("n2").call("RequestVote", object("term", 5, "lastLogIndex", 12, "lastLogTerm", 4));
  //
  // Persist the term and the vote (chapter 7 has a Disk) before you send any message that depends on them.
  // Trace them after the write and before the message:
  //
  //     trace("vote", "term", term, "vote", vote);
  //
  // docs/trace.md lists the trace lines for the later chapters. Once you print them all, add the feature
  // "trace" to the status below. Once the next two handlers follow Figure 2, add "rpc", which enables the
  // conformance tests.

  /** The receiver implementation of RequestVote in Figure 2. docs/rpc.md lists the fields. */
  static Map<String, Object> requestVote(Map<String, Object> request) {
    return object("term", 0, "voteGranted", false);
  }

  /** The receiver implementation of AppendEntries. A request without entries is a heartbeat. */
  static Map<String, Object> appendEntries(Map<String, Object> request) {
    return object("term", 0, "success", false);
  }

  /** Serves GET /status. Update it in chapter 4. Until then, every node reports that there is no leader. */
  static Map<String, Object> status() {
    return object("id", ME, "role", "follower", "term", 0, "leader", null, "features", List.of());
  }

  // ---- Chapter 5: replication (Raft §5.3, §5.4.2). Your task.
  //
  // The leader appends a write to its log, replicates it, and applies it to the registers once a majority has
  // stored it. Only then does it respond with 200. A node that is not the leader throws notLeader("n2") if it
  // definitely appended nothing. After appending, the only allowed error is maybe().

  // ---- Chapter 6: reads (thesis §6.4). Your task.
  //
  // A leader may have been deposed without knowing it. The simplest correct solution is to put reads into the
  // log too.

  // ---- Chapter 7: the persistent state (Raft, figure 2). Your task.
  //
  // Write entries to the Disk below before acknowledging them, and reload them at startup. Then implement the
  // optional features in the order of the labs.

  /** An append-only file with one JSON value per line. */
  static final class Disk {
    private final Path path;
    private final FileChannel file;

    /** Opens the file, and returns once its lines are on disk. */
    Disk(Path path) throws IOException {
      this.path = path;
      file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      byte[] bytes = Files.readAllBytes(path);
      // Drop a write that a crash interrupted: its last line has no newline, or parts of it read as zeros. It was
      // never acknowledged.
      int end = 0;
      while (end < bytes.length && bytes[end] != 0) end++;
      while (end > 0 && bytes[end - 1] != '\n') end--;
      // Write the remaining lines again, and flush them. If the last process was killed before its flush, or that
      // flush failed, they can be read but are not on disk.
      file.truncate(end);
      writeAndFlush(ByteBuffer.wrap(bytes, 0, end));
      try (var folder = FileChannel.open(path.getParent())) {
        folder.force(true); // flush the directory too, or a new file may be lost
      }
    }

    List<Object> read() throws IOException {
      var values = new ArrayList<>();
      for (String line : Files.readAllLines(path)) values.add(Json.read(line));
      return values;
    }

    /** Appends the value, and returns once it is on disk. After an error the contents are unknown: exit the node. */
    void append(Object value) throws IOException {
      writeAndFlush(ByteBuffer.wrap((Json.write(value) + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    private void writeAndFlush(ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) file.write(bytes);
      file.force(false);
    }
  }

  // ---- Chapter 8: a JSON library, since the JDK has none. You need not change it.

  /** Builds a JSON object from alternating names and values. */
  static Map<String, Object> object(Object... namesAndValues) {
    var object = new LinkedHashMap<String, Object>();
    for (int at = 0; at < namesAndValues.length; at += 2) {
      object.put((String) namesAndValues[at], namesAndValues[at + 1]);
    }
    return object;
  }

  /** Maps JSON objects to Map, arrays to List, integers to Long, and other numbers to Double. */
  static final class Json {
    static String write(Object value) {
      if (value instanceof String text) return quote(text);
      if (value instanceof List<?> list) {
        return "[" + String.join(",", list.stream().map(Json::write).toList()) + "]";
      }
      if (value instanceof Map<?, ?> map) {
        var fields = new ArrayList<String>();
        map.forEach((name, field) -> fields.add(write(name) + ":" + write(field)));
        return "{" + String.join(",", fields) + "}";
      }
      return String.valueOf(value);
    }

    private static String quote(String text) {
      var out = new StringBuilder("\"");
      for (char letter : text.toCharArray()) {
        if (letter == '"' || letter == '\\') out.append('\\').append(letter);
        else if (letter < ' ') out.append(String.format("\\u%04x", (int) letter));
        else out.append(letter);
      }
      return out.append('"').toString();
    }

    /** Parses JSON. Throws an IllegalArgumentException if the text is invalid. */
    static Object read(String text) {
      var json = new Json(text);
      Object value = json.value(0);
      json.check(json.peek() == 0 && json.at == text.length());
      return value;
    }

    private final String text;
    private int at;

    private Json(String text) {
      this.text = text;
    }

    private Object value(int depth) {
      check(depth < 64);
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
      if (word.matches("-?(0|[1-9][0-9]{0,17})")) return Long.valueOf(word);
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
        return (char) Integer.parseInt(text.substring(at - 4, at), 16);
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
}
