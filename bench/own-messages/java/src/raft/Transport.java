package raft;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends length-prefixed frames over one outgoing connection per peer. The receiver returns a byte
 * for each frame, so that the sender notices a silent connection and dials again.
 */
final class Transport {
  private static final int MAX_FRAME = 4 << 20;
  private static final int CONNECT_MS = 400;
  private static final int REDIAL_MS = 50;
  private static final int PING_MS = 250;
  private static final int SILENCE_MS = 1000;

  private final Map<String, BlockingQueue<Message>> queues = new HashMap<>();

  Transport(Map<String, InetSocketAddress> peers) {
    peers.forEach((id, address) -> {
      var queue = new LinkedBlockingQueue<Message>(256);
      queues.put(id, queue);
      Thread.ofPlatform().start(() -> dial(address, queue));
    });
  }

  /** Queues a message without blocking, and drops the message if the queue is full. */
  void send(String to, Message message) {
    queues.get(to).offer(message);
  }

  void listen(InetSocketAddress address, Consumer<Message> deliver) throws IOException {
    var server = new ServerSocket();
    server.setReuseAddress(true);
    server.bind(address);
    Thread.ofPlatform().start(() -> {
      while (true) {
        try {
          Socket socket = server.accept();
          Thread.ofPlatform().start(() -> receive(socket, deliver));
        } catch (IOException e) {
          System.err.println("Cannot accept a peer: " + e);
        }
      }
    });
  }

  private static void receive(Socket socket, Consumer<Message> deliver) {
    try (socket) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(5 * SILENCE_MS);
      var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      while (true) {
        int length = in.readInt();
        if (length < 0 || length > MAX_FRAME) return;
        byte[] frame = new byte[length];
        in.readFully(frame);
        if (length > 0) deliver.accept(Codec.decode(frame));
        socket.getOutputStream().write(0);
      }
    } catch (IOException | RuntimeException _) {
      // The peer dials again after a broken connection or a malformed frame.
    }
  }

  private static void dial(InetSocketAddress address, BlockingQueue<Message> queue) {
    try {
      while (true) {
        try (var socket = new Socket()) {
          socket.connect(address, CONNECT_MS);
          transmit(socket, queue);
        } catch (IOException _) {
          queue.clear();
          Thread.sleep(REDIAL_MS);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void transmit(Socket socket, BlockingQueue<Message> queue)
      throws IOException, InterruptedException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(SILENCE_MS);
    Thread.ofPlatform().start(() -> closeWhenSilent(socket));
    var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    Message message = null;
    while (true) {
      byte[] frame = message == null ? new byte[0] : Codec.encode(message); // Empty is a ping.
      out.writeInt(frame.length);
      out.write(frame);
      out.flush();
      message = queue.poll(PING_MS, TimeUnit.MILLISECONDS);
    }
  }

  private static void closeWhenSilent(Socket socket) {
    try (socket) {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // Closing the socket makes the sender's next write fail.
    }
  }
}
