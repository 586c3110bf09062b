package raft;

/** An operation on a register. Reads never enter the log. */
record Command(Kind kind, String key, String from, String to) {
  enum Kind { NOOP, READ, WRITE, CAS }

  static final Command NOOP = new Command(Kind.NOOP, null, null, null);

  /** Estimates the encoded size, to limit a batch. */
  int size() {
    return (from == null ? 0 : from.length()) + (to == null ? 0 : to.length());
  }
}
