package raft;

/** The leader's knowledge of one follower. */
final class Progress {
  int next; // The next index to send.
  int match; // The highest index known to be stored.
  long round; // The latest broadcast that was answered.
  boolean heard; // Whether a reply has arrived since the last quorum check.
}
