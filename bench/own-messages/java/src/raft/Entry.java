package raft;

/** One position of the replicated log. */
record Entry(long term, Command command) {}
