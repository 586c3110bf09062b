import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps Raft's persistent state in memory and in a journal, which is rewritten after each snapshot. */
final class JournalStore implements RaftStore {
  private record Truncation(long fromIndex) implements Serializable {}

  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final Journal journal;
  private final List<Object> unflushed = new ArrayList<>();
  private boolean needsRewrite = true;

  private RaftEndpointPersistentState endpoint;
  private RaftGroupMembersView initialMembers;
  private RaftTermPersistentState term = MODELS.createRaftTermPersistentStateBuilder().setTerm(0).build();
  private SnapshotChunk snapshot;
  private final TreeMap<Long, LogEntry> log = new TreeMap<>();

  JournalStore(Journal journal) throws IOException, ClassNotFoundException {
    this.journal = journal;
    journal.read().forEach(this::apply);
  }

  /** Returns nothing if the node has never completed a start. */
  Optional<RestoredRaftState> restored() {
    if (endpoint == null || initialMembers == null) return Optional.empty();
    List<LogEntry> entries = new ArrayList<>(log.values());
    return Optional.of(new RestoredRaftState(endpoint, initialMembers, term, snapshotEntry(), entries));
  }

  private SnapshotEntry snapshotEntry() {
    if (snapshot == null) return null;
    return MODELS.createSnapshotEntryBuilder()
        .setIndex(snapshot.getIndex())
        .setTerm(snapshot.getTerm())
        .setGroupMembersView(snapshot.getGroupMembersView())
        .setSnapshotChunks(List.of(snapshot))
        .build();
  }

  private void apply(Object change) {
    if (change instanceof RaftEndpointPersistentState state) endpoint = state;
    else if (change instanceof RaftGroupMembersView members) initialMembers = members;
    else if (change instanceof RaftTermPersistentState state) term = state;
    else if (change instanceof LogEntry entry) log.put(entry.getIndex(), entry);
    else if (change instanceof Truncation truncation) log.tailMap(truncation.fromIndex(), true).clear();
    else if (change instanceof SnapshotChunk chunk && (snapshot == null || chunk.getIndex() > snapshot.getIndex())) {
      snapshot = chunk;
      log.headMap(chunk.getIndex(), true).clear();
      needsRewrite = true;
    }
  }

  @Override
  public void flush() throws IOException {
    unflushed.forEach(this::apply);
    if (needsRewrite) {
      List<Object> state = new ArrayList<>(log.values());
      for (Object part : new Object[] {endpoint, initialMembers, term, snapshot}) if (part != null) state.add(part);
      journal.replace(state);
      needsRewrite = false;
    } else if (!unflushed.isEmpty()) {
      journal.append(unflushed);
    }
    unflushed.clear();
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) throws IOException {
    unflushed.add(state);
    flush();
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
    unflushed.add(members);
    flush();
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) throws IOException {
    unflushed.add(state);
    flush();
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) {
    unflushed.addAll(entries);
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    unflushed.add(chunk);
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    unflushed.add(new Truncation(index));
  }

  @Override
  public void truncateLogEntriesUntil(long index) {
    // The rewrite after the snapshot has dropped these entries.
  }

  /** MicroRaft abandons only incomplete snapshots, and one that has a single chunk is complete once it is flushed. */
  @Override
  public void deleteSnapshotChunks(long index, int chunkCount) {
    unflushed.removeIf(change -> change instanceof SnapshotChunk chunk && chunk.getIndex() == index);
  }
}
