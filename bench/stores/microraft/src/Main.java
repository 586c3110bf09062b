import com.sun.net.httpserver.HttpServer;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;

/** A key-value server on MicroRaft, which leaves storage, transport and the API to its user. adapter.yaml has the flags. */
final class Main {
  private static final int HTTP_BACKLOG = 256;
  private static final int STATUS_POLL_MS = 500;

  public static void main(String[] args) {
    try {
      Map<String, String> flags = new HashMap<>();
      for (int i = 0; i + 1 < args.length; i += 2) flags.put(args[i], args[i + 1]);
      serve(flags);
      System.err.println("The Raft node has terminated: it was removed, or its storage failed.");
    } catch (Exception error) {
      error.printStackTrace();
    }
    System.exit(1);
  }

  private static void serve(Map<String, String> flags) throws Exception {
    Registers registers = new Registers();
    TcpTransport transport = new TcpTransport();
    JournalStore store = new JournalStore(new Journal(Path.of(flags.get("--dir"), "journal")));
    RaftConfig config = RaftConfig.newBuilder()
        .setLeaderElectionTimeoutMillis(2000)
        .setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(2)
        .setCommitCountToTakeSnapshot(Integer.parseInt(flags.get("--snapshot-entries")))
        .build();
    RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder()
        .setGroupId("registers")
        .setConfig(config)
        .setStateMachine(registers)
        .setTransport(transport)
        .setStore(store);
    store.restored().ifPresentOrElse(
        builder::setRestoredState,
        () -> builder
            .setLocalEndpoint(new Endpoint(flags.get("--id"), flags.get("--raft")))
            .setInitialGroupMembers(parsePeers(flags.get("--peers"))));
    RaftNode node = builder.build();
    transport.listen(Endpoint.socketAddress(flags.get("--raft")), node);
    node.start().join();

    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer http = HttpServer.create(Endpoint.socketAddress(flags.get("--http")), HTTP_BACKLOG);
    http.setExecutor(Executors.newCachedThreadPool());
    http.createContext("/", new HttpApi(node, registers));
    http.start();
    while (node.getStatus() != RaftNodeStatus.TERMINATED) Thread.sleep(STATUS_POLL_MS);
  }

  /** Parses {@code n1=host:port,n2=host:port}. */
  private static List<RaftEndpoint> parsePeers(String list) {
    List<RaftEndpoint> peers = new ArrayList<>();
    for (String peer : list.split(",")) {
      String[] parts = peer.split("=");
      peers.add(new Endpoint(parts[0], parts[1]));
    }
    return peers;
  }
}
