package plumbing;

import java.util.List;

/** The requests and responses between nodes (docs/reference/rpc.md). Pass ME as {@code from}. */
public final class Messages {
  /** A request whose response has the type R. */
  public sealed interface Request<R extends Record> {
    String from();

    Class<R> responseType();
  }

  public record RequestVote(String from, long term, int lastLogIndex, long lastLogTerm)
      implements Request<VoteResponse> {
    @Override
    public Class<VoteResponse> responseType() {
      return VoteResponse.class;
    }
  }

  public record VoteResponse(long term, boolean voteGranted) {}

  public record AppendEntries(
      String from,
      long term,
      int prevLogIndex,
      long prevLogTerm,
      List<Entry> entries,
      int leaderCommit)
      implements Request<AppendResponse> {
    public AppendEntries {
      entries = List.copyOf(entries);
    }

    @Override
    public Class<AppendResponse> responseType() {
      return AppendResponse.class;
    }
  }

  /** After a rejection, retryFrom is the index from which the leader should resend, or null. */
  public record AppendResponse(long term, boolean success, Integer retryFrom) {
    public AppendResponse(long term, boolean success) {
      this(term, success, null);
    }
  }

  /** The configuration is null until lab 6. */
  public record InstallSnapshot(
      String from,
      long term,
      int lastIncludedIndex,
      long lastIncludedTerm,
      int offset,
      String data,
      boolean done,
      Configuration configuration)
      implements Request<SnapshotResponse> {
    @Override
    public Class<SnapshotResponse> responseType() {
      return SnapshotResponse.class;
    }
  }

  /** nextOffset is where the leader should continue, or null if the chunk was accepted. */
  public record SnapshotResponse(long term, Integer nextOffset) {
    public SnapshotResponse(long term) {
      this(term, null);
    }
  }
}
