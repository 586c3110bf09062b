import static plumbing.Events.now;
import static plumbing.Rpc.batch;
import static plumbing.Rpc.send;
import static plumbing.Settings.*;

import java.util.*;
import plumbing.*;
import plumbing.Journal.*;
import plumbing.Messages.*;

/**
 * Your Raft. The plumbing calls one method at a time, so you need no threads and no locks.
 *
 * <p>A method must return promptly: never sleep, and never wait for a response.
 */
final class Raft implements Handlers {
  /** The lab tests only the features that you list. Labs 5 and 6 add to them. */
  static final List<String> FEATURES = List.of("rpc");

  private long currentTerm = 0;
  private Role role = Role.FOLLOWER;
  private String leader = null;

  Raft() {}

  /** Serves GET /status. */
  @Override
  public Status status() {
    return new Status(role, currentTerm, leader);
  }

  /** Called every 10 ms. */
  @Override
  public void tick() {}

  // Elections (lab 1)

  @Override
  public VoteResponse onRequestVote(RequestVote request) {
    return new VoteResponse(currentTerm, false);
  }

  // Heartbeats (lab 1) and replication (lab 2)

  /** A client asks for a write or a compare-and-set. */
  @Override
  public void onWrite(Command command, Client client) {
    client.notLeader(null);
  }

  @Override
  public AppendResponse onAppendEntries(AppendEntries request) {
    return new AppendResponse(currentTerm, false);
  }

  // Reads (labs 2 and 4)

  /** A client asks for the value of a key. */
  @Override
  public void onRead(String key, Client client) {
    client.notLeader(null);
  }

  // Retries and snapshots (lab 5)

  /** Called for POST /snapshot. */
  @Override
  public void takeSnapshot() {}

  @Override
  public SnapshotResponse onInstallSnapshot(InstallSnapshot request) {
    return new SnapshotResponse(currentTerm);
  }

  // Membership changes (lab 6)

  /** Serves GET /membership. */
  @Override
  public Configuration membership() {
    return new Configuration(0, VOTERS, Set.of(), null);
  }

  /** An operator wants to replace the configuration at expectedIndex. */
  @Override
  public void onChange(Members members, int expectedIndex, Client client) {
    client.reject(Rejection.UNSUPPORTED);
  }
}
