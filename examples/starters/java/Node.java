import java.util.List;
import plumbing.Events;
import plumbing.HttpApi;
import plumbing.Rpc;
import plumbing.Settings;
import plumbing.Simulation;

/** Connects your Raft (Raft.java) to the network and the clock. You need not change this file. */
public final class Node {
  private static final int TICK_MS = 10;

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> Events.crash(error));
    if (List.of(arguments).equals(List.of("simulate"))) {
      Simulation.run();
      return;
    }
    Settings.load(System.getenv());
    var raft = new Raft();
    Rpc.servePeers(raft);
    HttpApi.serveClients(raft, Raft.FEATURES);
    while (true) {
      Thread.sleep(TICK_MS);
      Events.run(raft::tick);
    }
  }
}
