package raft;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The state machine, with a running FNV-1a hash of the applied entries. */
final class Registers {
  private final Map<String, String> values = new HashMap<>();
  private long hash = 0xcbf29ce484222325L;

  Outcome apply(Entry entry) {
    for (byte b : new Codec.Writer().entry(entry).bytes()) {
      hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
    }
    Command command = entry.command();
    boolean changes = switch (command.kind()) {
      case WRITE -> true;
      case CAS -> Objects.equals(values.get(command.key()), command.from());
      case NOOP, READ -> false;
    };
    if (changes) values.put(command.key(), command.to());
    return new Outcome.Done(changes, values.get(command.key()));
  }

  Outcome read(String key) {
    return new Outcome.Done(false, values.get(key));
  }

  String hash() {
    return Long.toHexString(hash);
  }
}
