package raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import raft.Message.Append;
import raft.Message.AppendReply;
import raft.Message.Vote;
import raft.Message.VoteReply;

/**
 * Raft with pre-vote, a quorum check and ReadIndex. One thread passes in any number of events and
 * then calls {@link #flush}, which syncs the disk before any message or result leaves the node.
 */
final class Raft {
  private enum Role { FOLLOWER, PRE_CANDIDATE, CANDIDATE, LEADER }

  private record Read(String key, int index, long round, CompletableFuture<Outcome> answer) {}

  private record Envelope(String to, Message message) {}

  private final Config config;
  private final Storage storage;
  private final LongSupplier clock;
  private final BiConsumer<String, Message> network;
  private final Registers registers = new Registers();
  private final Map<String, Progress> peers = new HashMap<>();
  private final Set<String> votes = new HashSet<>();
  private final Map<Integer, CompletableFuture<Outcome>> writes = new HashMap<>();
  private final Deque<Read> reads = new ArrayDeque<>();
  private final List<Envelope> outbox = new ArrayList<>();

  private Role role = Role.FOLLOWER;
  private String leader;
  private int commitIndex;
  private int appliedIndex;
  private int noopIndex;
  private int electionsStarted;
  private long round; // The number of the latest broadcast.
  private boolean broadcastDue;
  private long electionAt;
  private long heartbeatAt;
  private long leaderHeardAt;

  Raft(Config config, Storage storage, LongSupplier clock, BiConsumer<String, Message> network) {
    this.config = config;
    this.storage = storage;
    this.clock = clock;
    this.network = network;
    for (String id : config.voters()) {
      if (!id.equals(config.id())) peers.put(id, new Progress());
    }
    resetElectionTimer();
  }

  /** Returns the time at which {@link #tick} next has work to do. */
  long deadline() {
    return role == Role.LEADER ? Math.min(heartbeatAt, electionAt) : electionAt;
  }

  void tick() {
    long now = clock.getAsLong();
    if (role == Role.LEADER) {
      if (now >= heartbeatAt) broadcastDue = true;
      if (now >= electionAt) checkQuorum();
    } else if (now >= electionAt) {
      campaign(true);
    }
  }

  void receive(Message message) {
    if (!peers.containsKey(message.from())) return;
    if (message.term() > storage.term()) {
      storage.setTermAndVote(message.term(), null);
      becomeFollower(null);
    }
    switch (message) {
      case Vote m -> onVote(m);
      case VoteReply m -> onVoteReply(m);
      case Append m -> onAppend(m);
      case AppendReply m -> onAppendReply(m);
    }
  }

  void submit(Command command, CompletableFuture<Outcome> answer) {
    if (role != Role.LEADER) {
      answer.complete(new Outcome.NotLeader(leader));
    } else if (command.kind() == Command.Kind.READ) {
      // A read waits for this term's no-op, and for a majority to answer a later broadcast.
      reads.add(new Read(command.key(), Math.max(commitIndex, noopIndex), round + 1, answer));
      broadcastDue = true;
    } else {
      writes.put(append(command), answer);
    }
  }

  Status flush() {
    storage.sync();
    if (role == Role.LEADER) {
      advanceCommit();
      replicate();
    }
    for (Envelope envelope : outbox) network.accept(envelope.to(), envelope.message());
    outbox.clear();
    applyCommitted();
    String name = switch (role) {
      case FOLLOWER, PRE_CANDIDATE -> "follower";
      case CANDIDATE -> "candidate";
      case LEADER -> "leader";
    };
    return new Status(config.id(), name, storage.term(), leader, commitIndex, appliedIndex,
        storage.lastIndex(), registers.hash(), electionsStarted);
  }

  private void campaign(boolean pre) {
    role = pre ? Role.PRE_CANDIDATE : Role.CANDIDATE;
    leader = null;
    if (!pre) {
      storage.setTermAndVote(storage.term() + 1, config.id());
      electionsStarted++;
    }
    resetElectionTimer();
    var vote = new Vote(config.id(), storage.term(), pre, storage.lastIndex(), storage.lastTerm());
    for (String peer : peers.keySet()) send(peer, vote);
    votes.clear();
    countVote(config.id());
  }

  private void onVote(Vote m) {
    boolean upToDate = m.lastTerm() > storage.lastTerm()
        || (m.lastTerm() == storage.lastTerm() && m.lastIndex() >= storage.lastIndex());
    boolean leaderAlive = role == Role.LEADER
        || (leader != null && clock.getAsLong() - leaderHeardAt < config.electionMin());
    boolean free = storage.vote() == null || storage.vote().equals(m.from());
    boolean granted = m.term() == storage.term() && upToDate && (m.pre() ? !leaderAlive : free);
    if (granted && !m.pre()) {
      storage.setTermAndVote(m.term(), m.from());
      resetElectionTimer();
    }
    send(m.from(), new VoteReply(config.id(), storage.term(), m.pre(), granted));
  }

  private void onVoteReply(VoteReply m) {
    Role expected = m.pre() ? Role.PRE_CANDIDATE : Role.CANDIDATE;
    if (role == expected && m.term() == storage.term() && m.granted()) countVote(m.from());
  }

  private void countVote(String voter) {
    votes.add(voter);
    if (votes.size() < config.majority()) return;
    if (role == Role.PRE_CANDIDATE) campaign(false);
    else becomeLeader();
  }

  private void becomeLeader() {
    role = Role.LEADER;
    leader = config.id();
    noopIndex = append(Command.NOOP);
    for (Progress peer : peers.values()) {
      peer.next = noopIndex;
      peer.match = 0;
      peer.heard = false;
    }
    broadcastDue = true;
    electionAt = clock.getAsLong() + 2L * config.electionMax();
  }

  private void becomeFollower(String newLeader) {
    if (role == Role.LEADER) resetElectionTimer();
    role = Role.FOLLOWER;
    leader = newLeader;
    for (var answer : writes.values()) answer.complete(new Outcome.Maybe());
    writes.clear();
    for (Read read : reads) read.answer().complete(new Outcome.NotLeader(leader));
    reads.clear();
  }

  /** Steps down unless a majority has answered since the previous check. */
  private void checkQuorum() {
    electionAt = clock.getAsLong() + 2L * config.electionMax();
    if (!majority(peer -> peer.heard)) becomeFollower(null);
    for (Progress peer : peers.values()) peer.heard = false;
  }

  private void replicate() {
    if (broadcastDue) {
      round++;
      heartbeatAt = clock.getAsLong() + config.heartbeat();
    }
    peers.forEach((id, peer) -> {
      if (!broadcastDue && peer.next > storage.lastIndex()) return;
      int prev = peer.next - 1;
      List<Entry> entries = storage.batch(peer.next);
      send(id, new Append(config.id(), storage.term(), round, prev, storage.entry(prev).term(),
          commitIndex, entries));
      peer.next += entries.size(); // A lost batch makes the follower reject the next message.
    });
    broadcastDue = false;
  }

  private void onAppend(Append m) {
    if (m.term() < storage.term()) {
      // With round 0 and index 0, the reply reports the newer term and confirms nothing.
      send(m.from(), new AppendReply(config.id(), storage.term(), 0, true, 0));
      return;
    }
    becomeFollower(m.from());
    leaderHeardAt = clock.getAsLong();
    resetElectionTimer();
    int index = m.prevIndex();
    if (index > storage.lastIndex() || storage.entry(index).term() != m.prevTerm()) {
      send(m.from(), new AppendReply(config.id(), m.term(), m.round(), false, retryFrom(index)));
      return;
    }
    for (Entry entry : m.entries()) {
      index++;
      boolean known = index <= storage.lastIndex() && storage.entry(index).term() == entry.term();
      if (!known) storage.put(index, entry);
    }
    commitIndex = Math.max(commitIndex, Math.min(m.commit(), index));
    send(m.from(), new AppendReply(config.id(), m.term(), m.round(), true, index));
  }

  /** Skips a whole conflicting term, to save round trips. */
  private int retryFrom(int conflict) {
    if (conflict > storage.lastIndex()) return storage.lastIndex() + 1;
    long term = storage.entry(conflict).term();
    int index = conflict;
    while (index > commitIndex + 1 && storage.entry(index - 1).term() == term) index--;
    return index;
  }

  private void onAppendReply(AppendReply m) {
    if (role != Role.LEADER || m.term() != storage.term()) return;
    Progress peer = peers.get(m.from());
    peer.heard = true;
    peer.round = Math.max(peer.round, m.round());
    if (m.success()) peer.match = Math.max(peer.match, m.index());
    else peer.next = Math.min(peer.next, m.index());
    peer.next = Math.max(peer.next, peer.match + 1);
  }

  /** Commits the highest entry of this term that a majority has stored. */
  private void advanceCommit() {
    for (int index = storage.lastIndex(); index > commitIndex; index--) {
      if (storage.entry(index).term() != storage.term()) break;
      int wanted = index;
      if (majority(peer -> peer.match >= wanted)) commitIndex = index;
    }
  }

  private void applyCommitted() {
    while (appliedIndex < commitIndex) {
      Outcome outcome = registers.apply(storage.entry(++appliedIndex));
      var answer = writes.remove(appliedIndex);
      if (answer != null) answer.complete(outcome);
    }
    while (!reads.isEmpty()) {
      Read read = reads.getFirst();
      if (appliedIndex < read.index() || !majority(peer -> peer.round >= read.round())) break;
      reads.removeFirst().answer().complete(registers.read(read.key()));
    }
  }

  /** Tells whether this node and the peers that pass the test form a majority. */
  private boolean majority(Predicate<Progress> test) {
    int count = 1;
    for (Progress peer : peers.values()) {
      if (test.test(peer)) count++;
    }
    return count >= config.majority();
  }

  private int append(Command command) {
    storage.put(storage.lastIndex() + 1, new Entry(storage.term(), command));
    return storage.lastIndex();
  }

  private void send(String to, Message message) {
    outbox.add(new Envelope(to, message));
  }

  private void resetElectionTimer() {
    electionAt = clock.getAsLong()
        + ThreadLocalRandom.current().nextInt(config.electionMin(), config.electionMax() + 1);
  }
}
