package plumbing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One life of a node in the lab's virtual time (docs/reference/simulation-protocol.md). It reads events from
 * standard input, and prints their effects instead of using the network and the disk.
 */
public final class Simulation {
  /** What comes before this character in the output is an ordinary print. */
  private static final char RESPONSE_MARK = 0x1e;

  /** Null in real time. */
  static Simulation node;

  public record Start(
      String id,
      List<String> voters,
      List<String> nodes,
      int heartbeatMs,
      List<Integer> electionMs,
      int snapshotEntries,
      long seed,
      List<Journal.JournalRecord> journal,
      boolean trace) {}

  final Start start;
  private final Tracer tracer;

  /** As JSON, because Raft may change a list after it has passed it on. */
  private final List<String> effects = new ArrayList<>();

  private final Map<Long, Consumer<Map<?, ?>>> calls = new HashMap<>();
  private final Map<Object, Client> clients = new HashMap<>();
  private Handlers raft;
  private List<?> features;
  private double now;
  private long lastId;

  private Simulation(Start start) {
    this.start = start;
    tracer = start.trace() ? new Tracer() : null;
  }

  public static void run() throws IOException, ReflectiveOperationException {
    var output = System.out;
    var lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      var event = JsonParser.parseObject(line);
      if (event.get("event").equals("start")) {
        node = new Simulation(Records.decode(event, Start.class));
      }
      String response = event.get("event").equals("stop") ? "{\"effects\":[]}" : node.handle(event);
      output.writeBytes((RESPONSE_MARK + response + "\n").getBytes(UTF_8));
      output.flush();
    }
  }

  private String handle(Map<?, ?> event) throws ReflectiveOperationException {
    now = ((Number) event.get("now")).doubleValue();
    dispatch(event);
    String trace = tracer == null ? "" : ",\"trace\":" + Json.write(tracer.take(raft));
    String response = "{\"effects\":[" + String.join(",", effects) + "]" + trace + "}";
    effects.clear();
    return response;
  }

  private void dispatch(Map<?, ?> event) throws ReflectiveOperationException {
    var message = (Map<?, ?>) event.get("message");
    Object client = event.get("client");
    switch ((String) event.get("event")) {
      case "start" -> createRaft();
      case "tick" -> raft.tick();
      case "request" -> emit("respond", "message", Rpc.responseTo(message, raft));
      case "response" -> {
        var onResponse = calls.remove(message.get("re"));
        if (onResponse != null) onResponse.accept(message);
      }
      case "write" -> {
        var command = new HashMap<Object, Object>((Map<?, ?>) event.get("command"));
        command.putIfAbsent("sequence", 0L);
        raft.onWrite(Records.decode(command, Command.class), newClient(client));
      }
      case "read" -> raft.onRead((String) event.get("key"), newClient(client));
      case "change" -> {
        var members = Records.decode((Map<?, ?>) event.get("members"), Members.class);
        raft.onChange(members, ((Long) event.get("expectedIndex")).intValue(), newClient(client));
      }
      case "status" -> reply(client, Status.report(raft, features));
      case "membership" -> reply(client, Response.of(raft.membership()));
      case "snapshot" -> {
        raft.takeSnapshot();
        reply(client, new Response(202, Map.of()));
      }
      case "timeout" -> {
        if (clients.containsKey(client)) clients.get(client).maybe();
      }
      default -> throw new IllegalArgumentException("unknown event: " + event.get("event"));
    }
  }

  private void createRaft() throws ReflectiveOperationException {
    Settings.load(start);
    Seeds.set(start.seed());
    var type = RaftLoader.freshRaft();
    var constructor = type.getDeclaredConstructor();
    var featureList = type.getDeclaredField("FEATURES");
    constructor.setAccessible(true);
    featureList.setAccessible(true);
    try {
      raft = (Handlers) constructor.newInstance();
    } catch (InvocationTargetException error) {
      Events.crash(error.getCause());
    }
    features = (List<?>) featureList.get(null);
  }

  private Client newClient(Object id) {
    var client = new Client(response -> reply(id, response));
    clients.put(id, client);
    return client;
  }

  private void reply(Object client, Response response) {
    clients.remove(client);
    emit("reply", "client", client, "status", response.status(), "body", response.body());
  }

  double now() {
    if (tracer != null) tracer.visit();
    return now;
  }

  void send(String peer, Record request, Consumer<Map<?, ?>> onResponse) {
    var message = Records.fieldsOf(request);
    message.put("id", ++lastId);
    calls.put(lastId, onResponse);
    emit("send", "to", peer, "message", message);
  }

  void emit(String effect, Object... namesAndValues) {
    var fields = Json.object(namesAndValues);
    fields.put("effect", effect);
    if (tracer != null) fields.put("stack", tracer.visit());
    effects.add(Json.write(fields));
  }
}
