package plumbing;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The settings that the lab passes in the environment (docs/reference/contract.md). Only read them. They are
 * not final, because in virtual time one JVM runs many nodes in turn.
 */
public final class Settings {
  public static String ME;

  /** The initial voters, including this node. Empty for a node that waits to be added. */
  public static Set<String> VOTERS;

  public static int HEARTBEAT_MS;
  public static int ELECTION_MIN_MS;
  public static int ELECTION_MAX_MS;
  public static int SNAPSHOT_ENTRIES;

  /** Every node that may ever join, with the address at which this node dials it. */
  static final Map<String, String> ADDRESSES = new HashMap<>();

  static String LISTEN_PEER;
  static String LISTEN_CLIENT;
  static Path DATA;
  static String CLUSTER_TOKEN;
  static boolean IS_TRACING;

  public static void load(Map<String, String> environment) {
    ME = required(environment, "RAFT_ID");
    VOTERS = Members.sorted(split(environment.getOrDefault("RAFT_VOTERS", "")));
    HEARTBEAT_MS = Integer.parseInt(environment.getOrDefault("RAFT_HEARTBEAT_MS", "50"));
    String[] electionMs = environment.getOrDefault("RAFT_ELECTION_MS", "150-300").split("-");
    ELECTION_MIN_MS = Integer.parseInt(electionMs[0]);
    ELECTION_MAX_MS = Integer.parseInt(electionMs[1]);
    SNAPSHOT_ENTRIES = Integer.parseInt(environment.getOrDefault("RAFT_SNAPSHOT_ENTRIES", "100"));
    for (String peer : split(required(environment, "RAFT_PEERS"))) {
      String[] nameAndAddress = peer.split("=", 2);
      ADDRESSES.put(nameAndAddress[0], nameAndAddress[1]);
    }
    LISTEN_PEER = required(environment, "RAFT_LISTEN_PEER");
    LISTEN_CLIENT = required(environment, "RAFT_LISTEN_CLIENT");
    DATA = Path.of(required(environment, "RAFT_DATA"));
    CLUSTER_TOKEN = environment.getOrDefault("RAFT_CLUSTER_TOKEN", "");
    IS_TRACING = "on".equals(environment.get("RAFT_TRACE"));
  }

  /** Takes the settings from the event "start" of virtual time. */
  static void load(Simulation.Start start) {
    ME = start.id();
    VOTERS = Members.sorted(start.voters());
    HEARTBEAT_MS = start.heartbeatMs();
    ELECTION_MIN_MS = start.electionMs().get(0);
    ELECTION_MAX_MS = start.electionMs().get(1);
    SNAPSHOT_ENTRIES = start.snapshotEntries();
    ADDRESSES.clear();
    for (String node : start.nodes()) ADDRESSES.put(node, "simulated");
  }

  static InetSocketAddress addressOf(String text) {
    int colon = text.lastIndexOf(':');
    return new InetSocketAddress(
        text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  private static String required(Map<String, String> environment, String name) {
    return Objects.requireNonNull(
        environment.get(name), name + " is not set: start the node with raft-lab");
  }

  private static List<String> split(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(","));
  }
}
