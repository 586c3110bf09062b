package raft;

import java.util.List;

/** A one-way message between peers, which may be lost, delayed or reordered. */
sealed interface Message {
  String from();

  long term();

  /** Asks for a vote in {@code term}, or with {@code pre} for a forecast about the next term. */
  record Vote(String from, long term, boolean pre, int lastIndex, long lastTerm)
      implements Message {}

  record VoteReply(String from, long term, boolean pre, boolean granted) implements Message {}

  /** Carries entries, or none as a heartbeat. The reply repeats {@code round}. */
  record Append(
      String from, long term, long round, int prevIndex, long prevTerm, int commit,
      List<Entry> entries) implements Message {}

  /** Names the last matching index on success, and otherwise the index to retry from. */
  record AppendReply(String from, long term, long round, boolean success, int index)
      implements Message {}
}
