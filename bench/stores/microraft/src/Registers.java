import io.microraft.statemachine.StateMachine;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The replicated state: a map of strings. A snapshot is one chunk with a copy of the map. */
final class Registers implements StateMachine {
  record Read(String key) {}

  record Write(String key, String value) implements Serializable {}

  /** {@code from} is null for a key that must not exist. */
  record CompareAndSet(String key, String from, String value) implements Serializable {}

  record NoOp() implements Serializable {}

  record Digest(int hash, long index) {}

  private record Snapshot(Map<String, String> values) implements Serializable {}

  private Map<String, String> values = new HashMap<>();
  private long appliedIndex;

  /** Returns the value for a read, and otherwise whether the operation wrote. */
  @Override
  public synchronized Object runOperation(long index, Object operation) {
    if (operation instanceof Read read) return values.get(read.key());
    appliedIndex = index;
    if (operation instanceof Write write) {
      values.put(write.key(), write.value());
      return true;
    }
    if (operation instanceof CompareAndSet cas && Objects.equals(values.get(cas.key()), cas.from())) {
      values.put(cas.key(), cas.value());
      return true;
    }
    return false;
  }

  @Override
  public synchronized void takeSnapshot(long index, Consumer<Object> chunks) {
    chunks.accept(new Snapshot(new HashMap<>(values)));
  }

  @Override
  public synchronized void installSnapshot(long index, List<Object> chunks) {
    values = new HashMap<>(((Snapshot) chunks.get(0)).values());
    appliedIndex = index;
  }

  @Override
  public Object getNewTermOperation() {
    return new NoOp();
  }

  synchronized Digest digest() {
    return new Digest(values.hashCode(), appliedIndex);
  }
}
