package raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Connects the parts, and runs the only thread that touches the Raft state. */
final class Main {
  private static final int REQUEST_MS = 1500;
  private static final int EVENTS_PER_FLUSH = 256;

  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private Raft raft;
  private volatile Status status;

  void main() throws IOException, InterruptedException {
    // After an unexpected error, such as a failed fsync, stopping is the only safe choice.
    Thread.setDefaultUncaughtExceptionHandler((_, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    var config = Config.fromEnvironment();
    var storage = new Storage(Path.of(System.getenv("RAFT_DATA")));
    var transport = new Transport(config.peerAddresses(System.getenv("RAFT_PEERS")));
    raft = new Raft(config, storage, Main::now, transport::send);
    status = raft.flush();
    transport.listen(Config.address(System.getenv("RAFT_LISTEN_PEER")),
        message -> events.add(() -> raft.receive(message)));
    new HttpApi(() -> status, this::execute)
        .listen(Config.address(System.getenv("RAFT_LISTEN_CLIENT")));
    while (true) step();
  }

  /** Handles the waiting events as a group, so that one fsync covers all of them. */
  private void step() throws InterruptedException {
    Runnable event = events.poll(raft.deadline() - now(), MILLISECONDS);
    for (int handled = 1; event != null; handled++) {
      event.run();
      event = handled < EVENTS_PER_FLUSH ? events.poll() : null;
    }
    raft.tick();
    status = raft.flush();
  }

  private Outcome execute(Command command) {
    var answer = new CompletableFuture<Outcome>();
    events.add(() -> raft.submit(command, answer));
    return answer.completeOnTimeout(new Outcome.Maybe(), REQUEST_MS, MILLISECONDS).join();
  }

  private static long now() {
    return System.nanoTime() / 1_000_000;
  }
}
