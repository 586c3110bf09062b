import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Sends Raft's messages as serialized objects, over one connection for each peer and direction. It drops what it
 * cannot send, because Raft repeats it. It trusts its peers, so it is fit only for the lab's private networks.
 */
final class TcpTransport implements Transport {
  private static final int QUEUED_MESSAGES_MAX = 1024;
  private static final int CONNECT_TIMEOUT_MS = 250;
  /** An object stream retains all that it has carried until it is reset, and then describes each class again. */
  private static final int MESSAGES_PER_RESET = 500;

  private final Map<RaftEndpoint, BlockingQueue<RaftMessage>> outboxes = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @Override
  public boolean isReachable(RaftEndpoint peer) {
    return true;
  }

  @Override
  public void send(RaftEndpoint peer, RaftMessage message) {
    outboxes.computeIfAbsent(peer, this::openOutbox).offer(message);
  }

  private BlockingQueue<RaftMessage> openOutbox(RaftEndpoint peer) {
    BlockingQueue<RaftMessage> outbox = new ArrayBlockingQueue<>(QUEUED_MESSAGES_MAX);
    InetSocketAddress address = Endpoint.socketAddress(((Endpoint) peer).address());
    repeat(() -> {
      sendUntilDisconnected(address, outbox);
      return null;
    });
    return outbox;
  }

  private static void sendUntilDisconnected(InetSocketAddress address, BlockingQueue<RaftMessage> outbox)
      throws InterruptedException {
    RaftMessage message = outbox.take();
    try (Socket socket = new Socket()) {
      socket.setTcpNoDelay(true);
      socket.connect(address, CONNECT_TIMEOUT_MS);
      ObjectOutputStream output = new ObjectOutputStream(new BufferedOutputStream(socket.getOutputStream()));
      for (long sent = 1; ; sent++) {
        output.writeObject(message);
        if (sent % MESSAGES_PER_RESET == 0) output.reset();
        output.flush();
        message = outbox.take();
      }
    } catch (IOException disconnected) {
      outbox.clear();
    }
  }

  void listen(InetSocketAddress address, RaftNode node) throws IOException {
    ServerSocket server = new ServerSocket();
    server.setReuseAddress(true);
    server.bind(address);
    repeat(() -> {
      Socket socket = server.accept();
      return threads.submit(() -> receiveUntilDisconnected(socket, node));
    });
  }

  private static void receiveUntilDisconnected(Socket socket, RaftNode node) {
    try (socket) {
      ObjectInputStream input = new ObjectInputStream(new BufferedInputStream(socket.getInputStream()));
      while (true) node.handle((RaftMessage) input.readObject());
    } catch (IOException | ClassNotFoundException error) {
      System.err.println("The connection from " + socket.getRemoteSocketAddress() + " ended: " + error);
    }
  }

  /** Repeats the step on its own thread. An exception ends the process, which would otherwise look like a stall. */
  private void repeat(Callable<?> step) {
    threads.execute(() -> {
      try {
        while (true) step.call();
      } catch (Exception error) {
        error.printStackTrace();
        System.exit(1);
      }
    });
  }
}
