package plumbing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import plumbing.Messages.AppendEntries;
import plumbing.Messages.InstallSnapshot;
import plumbing.Messages.Request;
import plumbing.Messages.RequestVote;

/** RPCs between nodes, as JSON lines over TCP (docs/reference/rpc.md). */
public final class Rpc {
  private static final int BATCH_BYTES = 16 * 1024;
  private static final Map<String, Peer> PEERS = new HashMap<>();

  @FunctionalInterface
  public interface OnResponse<Q, R> {
    void accept(String peer, Q request, R response, double sentAt);
  }

  /** Returns at once. onResponse is called as a later event, or never if a message is lost. */
  public static <R extends Record, Q extends Record & Request<R>> void send(
      String peer, Q request, OnResponse<Q, R> onResponse) {
    if (Settings.ME.equals(peer) || !Settings.ADDRESSES.containsKey(peer)) {
      throw new IllegalArgumentException(
          Settings.ME + " cannot send to " + peer + ": name one of the other nodes");
    }
    if (!Settings.ME.equals(request.from())) {
      throw new IllegalArgumentException("the field `from` of a request must be ME");
    }
    double sentAt = Events.now();
    Consumer<Map<?, ?>> deliver =
        message -> {
          R response = Records.decode(message, request.responseType());
          Events.run(() -> onResponse.accept(peer, request, response, sentAt));
        };
    if (Simulation.node != null) Simulation.node.send(peer, request, deliver);
    else PEERS.computeIfAbsent(peer, Peer::new).enqueue(request, deliver);
  }

  /**
   * Returns as many of the first entries as suit one request. A larger request would delay the
   * heartbeats.
   */
  public static List<Entry> batch(List<Entry> entries) {
    int count = 0;
    for (int size = 0; count < entries.size() && size < BATCH_BYTES; count++) {
      size += Json.write(entries.get(count)).length();
    }
    return List.copyOf(entries.subList(0, count));
  }

  public static void servePeers(Handlers raft) throws IOException {
    var server = new ServerSocket();
    server.setReuseAddress(true);
    server.bind(Settings.addressOf(Settings.LISTEN_PEER), 256);
    new Thread(() -> accept(server, raft)).start();
  }

  private static void accept(ServerSocket server, Handlers raft) {
    while (true) {
      try {
        var socket = server.accept();
        new Thread(() -> serve(socket, raft)).start();
      } catch (IOException gone) {
        // Keep accepting other connections.
      }
    }
  }

  private static void serve(Socket socket, Handlers raft) {
    try (socket) {
      socket.setTcpNoDelay(true);
      var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        var response = responseTo(JsonParser.parseObject(line), raft);
        if (response != null) socket.getOutputStream().write(Json.line(response));
      }
    } catch (IOException | IllegalArgumentException broken) {
      // The lab breaks connections on purpose, also within a line. The peer will dial again.
    }
  }

  /** Passes a request to Raft. Returns null if the request has an unknown type. */
  static Map<String, Object> responseTo(Map<?, ?> message, Handlers raft) {
    var response =
        switch (String.valueOf(message.get("type"))) {
          case "RequestVote" -> handle(message, RequestVote.class, raft::onRequestVote);
          case "AppendEntries" -> handle(message, AppendEntries.class, raft::onAppendEntries);
          case "InstallSnapshot" -> handle(message, InstallSnapshot.class, raft::onInstallSnapshot);
          default -> null;
        };
    if (response != null) response.put("re", message.get("id"));
    return response;
  }

  private static <Q> Map<String, Object> handle(
      Map<?, ?> message, Class<Q> type, Function<Q, Record> handler) {
    Q request = Records.decode(message, type);
    Record response = Events.get(() -> handler.apply(request));
    if (response != null) return Records.fieldsOf(response);
    throw new IllegalStateException("on" + type.getSimpleName() + " must return a response");
  }
}
