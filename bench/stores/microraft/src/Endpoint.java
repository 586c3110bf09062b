import io.microraft.RaftEndpoint;
import java.io.Serializable;
import java.net.InetSocketAddress;

/** A node's name, and the {@code host:port} of its Raft transport. */
record Endpoint(String id, String address) implements RaftEndpoint, Serializable {
  static InetSocketAddress socketAddress(String hostAndPort) {
    String[] parts = hostAndPort.split(":");
    return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
  }

  @Override
  public Object getId() {
    return id;
  }
}
