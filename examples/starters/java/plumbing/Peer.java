package plumbing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The outgoing connection to one node, with a thread that writes and a thread that reads. */
final class Peer {
  private static final int DIAL_TIMEOUT_MS = 500;

  /** A connection without responses is replaced after this time. */
  private static final int SILENCE_TIMEOUT_MS = 5000;

  /** Further requests to a slow peer are dropped. */
  private static final int QUEUE_LENGTH = 64;

  private record Call(Record request, Consumer<Map<?, ?>> onResponse) {}

  private record Connection(Socket socket, Map<Long, Call> pending) {}

  private final BlockingQueue<Call> calls = new ArrayBlockingQueue<>(QUEUE_LENGTH);
  private final String address;

  Peer(String name) {
    address = Settings.ADDRESSES.get(name);
    new Thread(this::writeRequests).start();
  }

  void enqueue(Record request, Consumer<Map<?, ?>> onResponse) {
    calls.offer(new Call(request, onResponse));
  }

  private void writeRequests() {
    Connection connection = null;
    for (long id = 1; ; id++) {
      try {
        var call = calls.take();
        if (connection == null || connection.socket().isClosed()) connection = dial();
        connection.pending().put(id, call);
        var message = Records.fieldsOf(call.request());
        message.put("id", id);
        connection.socket().getOutputStream().write(Json.line(message));
      } catch (IOException broken) {
        connection = null; // the request is lost, and the next one dials again
      } catch (InterruptedException stopped) {
        return;
      }
    }
  }

  private Connection dial() throws IOException {
    var socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(SILENCE_TIMEOUT_MS);
      socket.connect(Settings.addressOf(address), DIAL_TIMEOUT_MS);
    } catch (IOException error) {
      socket.close();
      throw error;
    }
    var connection = new Connection(socket, new ConcurrentHashMap<>());
    new Thread(() -> readResponses(connection)).start();
    return connection;
  }

  private static void readResponses(Connection connection) {
    try (var socket = connection.socket()) {
      var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        var message = JsonParser.parseObject(line);
        var call = message.get("re") instanceof Long id ? connection.pending().remove(id) : null;
        if (call != null) call.onResponse().accept(message);
      }
    } catch (IOException | IllegalArgumentException broken) {
      // The socket is now closed, which also ends a blocked write.
    }
  }
}
