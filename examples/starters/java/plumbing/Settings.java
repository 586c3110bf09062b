package plumbing;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The settings that the lab passes in the environment (docs/contract.md). */
public final class Settings {
  private static final String[] ELECTION_MS = optional("RAFT_ELECTION_MS", "150-300").split("-");

  public static final String ME = required("RAFT_ID");

  /** The initial voters, including this node. Empty for a node that waits to be added. */
  public static final Set<String> VOTERS = Members.sorted(split(optional("RAFT_VOTERS", "")));

  public static final int HEARTBEAT_MS = Integer.parseInt(optional("RAFT_HEARTBEAT_MS", "50"));
  public static final int ELECTION_MIN_MS = Integer.parseInt(ELECTION_MS[0]);
  public static final int ELECTION_MAX_MS = Integer.parseInt(ELECTION_MS[1]);
  public static final int SNAPSHOT_ENTRIES =
      Integer.parseInt(optional("RAFT_SNAPSHOT_ENTRIES", "100"));

  /** Every node that may ever join, with the address at which this node dials it. */
  static final Map<String, String> ADDRESSES = new HashMap<>();

  static final String LISTEN_PEER = required("RAFT_LISTEN_PEER");
  static final String LISTEN_CLIENT = required("RAFT_LISTEN_CLIENT");
  static final Path DATA = Path.of(required("RAFT_DATA"));
  static final String CLUSTER_TOKEN = optional("RAFT_CLUSTER_TOKEN", "");
  static final boolean IS_TRACING = optional("RAFT_TRACE", "off").equals("on");

  static {
    for (String peer : split(required("RAFT_PEERS"))) {
      String[] nameAndAddress = peer.split("=", 2);
      ADDRESSES.put(nameAndAddress[0], nameAndAddress[1]);
    }
  }

  static InetSocketAddress addressOf(String text) {
    int colon = text.lastIndexOf(':');
    return new InetSocketAddress(
        text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  private static String required(String name) {
    return Objects.requireNonNull(
        System.getenv(name), name + " is not set: start the node with raft-lab");
  }

  private static String optional(String name, String otherwise) {
    return System.getenv().getOrDefault(name, otherwise);
  }

  private static List<String> split(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(","));
  }
}
