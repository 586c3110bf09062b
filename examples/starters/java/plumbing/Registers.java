package plumbing;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32;

/** The state machine that Raft replicates: a map from keys to strings. */
public final class Registers {
  public record Dump(Map<String, String> values, String hash) {}

  private Map<String, String> values = new TreeMap<>();
  private String hash = "";

  public Result read(String key) {
    return new Result(Json.object("value", values.get(key)));
  }

  /** Executes a write or a compare-and-set. */
  public Result apply(Command command) {
    var checksum = new CRC32();
    checksum.update(Json.line(List.of(hash, command.key(), command.value())));
    hash = Long.toHexString(checksum.getValue());
    boolean isCas = command.op().equals("cas");
    String current = values.get(command.key());
    if (isCas && !Objects.equals(current, command.from())) {
      return new Result(Json.object("swapped", false, "value", current));
    }
    values.put(command.key(), command.value());
    return new Result(isCas ? Map.of("swapped", true) : Map.of());
  }

  /** A hash of all applied commands, so that the lab can compare the nodes. */
  public String hash() {
    return hash;
  }

  /** Returns a copy of the whole state. */
  public Dump dump() {
    return new Dump(new TreeMap<>(values), hash);
  }

  public void restore(Dump dump) {
    values = new TreeMap<>(dump.values());
    hash = dump.hash();
  }
}
