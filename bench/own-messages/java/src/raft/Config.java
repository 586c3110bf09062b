package raft;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The node's name, its cluster, and its timeouts in milliseconds. */
record Config(String id, List<String> voters, int heartbeat, int electionMin, int electionMax) {
  static Config fromEnvironment() {
    String[] election = System.getenv("RAFT_ELECTION_MS").split("-");
    return new Config(
        System.getenv("RAFT_ID"),
        List.of(System.getenv("RAFT_VOTERS").split(",")),
        Integer.parseInt(System.getenv("RAFT_HEARTBEAT_MS")),
        Integer.parseInt(election[0]),
        Integer.parseInt(election[election.length - 1]));
  }

  int majority() {
    return voters.size() / 2 + 1;
  }

  /** Picks the other voters out of a list such as {@code n1=host:port,n2=host:port}. */
  Map<String, InetSocketAddress> peerAddresses(String list) {
    var addresses = new HashMap<String, InetSocketAddress>();
    for (String item : list.split(",")) {
      String[] pair = item.split("=");
      if (voters.contains(pair[0]) && !pair[0].equals(id)) addresses.put(pair[0], address(pair[1]));
    }
    return addresses;
  }

  static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    int port = Integer.parseInt(text.substring(colon + 1));
    return new InetSocketAddress(text.substring(0, colon), port);
  }
}
