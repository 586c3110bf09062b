import java.io.IOException;
import plumbing.Events;
import plumbing.HttpApi;
import plumbing.Rpc;

/** Connects your Raft (Raft.java) to the network and the clock. You need not change this file. */
public final class Node {
  private static final int TICK_MS = 10;

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> Events.crash(error));
    var raft = new Raft();
    Rpc.servePeers(raft);
    HttpApi.serveClients(raft, Raft.FEATURES);
    while (true) {
      Thread.sleep(TICK_MS);
      Events.run(raft::tick);
    }
  }
}
