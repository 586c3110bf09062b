import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * RPCs between nodes (docs/rpc.md), as JSON lines over TCP. You need not change this file. Node.java shows
 * how to use it.
 */
final class Calls {
  static final int RESPONSE_TIMEOUT_MS = 500; // an RPC fails if its response takes longer
  static final int REDIAL_MS = 50;

  /** The RPC client for one other node. Concurrent calls block each other, so use one thread per peer. */
  static final class Peer {
    private final InetSocketAddress address;
    private Socket socket;
    private BufferedReader responses;
    private long lastId;

    Peer(InetSocketAddress address) {
      this.address = address;
    }

    /** Sends a request and returns its response, or null on a timeout or connection error. */
    synchronized Map<String, Object> call(String type, Map<String, Object> fields) {
      var request = Node.object("type", type, "id", ++lastId, "from", Node.ME);
      request.putAll(fields);
      try {
        if (socket == null) dial();
        write(socket, request);
        while (true) {
          var response = read(responses);
          if (response == null) throw new EOFException();
          if (response.get("re").equals(lastId)) return response;
        }
      } catch (IOException | IllegalArgumentException error) {
        disconnect();
        return null;
      }
    }

    private void dial() throws IOException {
      socket = new Socket();
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(RESPONSE_TIMEOUT_MS);
      socket.connect(address, RESPONSE_TIMEOUT_MS);
      responses = reader(socket);
    }

    /** Closes the connection. The next call reconnects. */
    private void disconnect() {
      try {
        socket.close();
        socket = null;
        Thread.sleep(REDIAL_MS);
      } catch (IOException | InterruptedException unexpected) {
        throw new IllegalStateException(unexpected);
      }
    }
  }

  /**
   * Serves incoming RPCs. The function for each type takes the request, and returns the fields of the
   * response.
   */
  static void serve(InetSocketAddress address, Map<String, UnaryOperator<Map<String, Object>>> functions)
      throws IOException {
    var server = new ServerSocket();
    server.setReuseAddress(true);
    server.bind(address);
    new Thread(() -> {
      while (true) {
        try {
          Socket socket = server.accept();
          new Thread(() -> serveConnection(socket, functions)).start();
        } catch (IOException gone) {
          // Keep accepting other connections.
        }
      }
    }).start();
  }

  private static void serveConnection(Socket socket, Map<String, UnaryOperator<Map<String, Object>>> functions) {
    try (socket) {
      socket.setTcpNoDelay(true);
      var requests = reader(socket);
      for (var request = read(requests); request != null; request = read(requests)) {
        var function = functions.get(request.get("type"));
        if (function == null) continue;
        var response = Node.object("re", request.get("id"));
        response.putAll(function.apply(request));
        write(socket, response);
      }
    } catch (IOException | IllegalArgumentException gone) {
      // The peer will reconnect.
    }
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  /** Reads one message. Returns null at the end of the stream. */
  @SuppressWarnings("unchecked")
  private static Map<String, Object> read(BufferedReader lines) throws IOException {
    String line = lines.readLine();
    return line == null ? null : (Map<String, Object>) Node.Json.read(line);
  }

  private static void write(Socket socket, Map<String, Object> fields) throws IOException {
    socket.getOutputStream().write((Node.Json.write(fields) + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
