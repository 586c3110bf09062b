package plumbing;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Calls Raft for one event at a time, so that Raft.java needs no threads and no locks. */
public final class Events {
  private static final long START = System.nanoTime();

  /** The lock is fair, so that many clients cannot starve the timer. */
  private static final ReentrantLock LOCK = new ReentrantLock(true);

  public static void run(Runnable handler) {
    get(
        () -> {
          handler.run();
          return null;
        });
  }

  static <T> T get(Supplier<T> handler) {
    LOCK.lock();
    try {
      return handler.get();
    } catch (RuntimeException | Error error) {
      crash(error);
      throw error;
    } finally {
      LOCK.unlock();
    }
  }

  /** An exception ends the process, because it leaves Raft's state or the journal half updated. */
  public static void crash(Throwable error) {
    System.err.print("Exception in thread \"" + Thread.currentThread().getName() + "\" ");
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  /** Milliseconds on a clock that never goes back. */
  public static double now() {
    if (Simulation.node != null) return Simulation.node.now();
    return (System.nanoTime() - START) / 1e6;
  }

  /** Prints an optional trace line (docs/reference/trace.md): {@code trace("leader", "term", 8)}. */
  public static void trace(String kind, Object... namesAndValues) {
    if (!Settings.IS_TRACING) return;
    var line = Json.object("raft", kind);
    line.putAll(Json.object(namesAndValues));
    System.out.println(Json.write(line));
  }
}
