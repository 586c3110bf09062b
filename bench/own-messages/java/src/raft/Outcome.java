package raft;

/** The answer to a client's command. */
sealed interface Outcome {
  /** The command was carried out, and left the register with {@code value}. */
  record Done(boolean changed, String value) implements Outcome {}

  /** The command had no effect, and never will. */
  record NotLeader(String leader) implements Outcome {}

  /** The command is in a log, and may still be committed. */
  record Maybe() implements Outcome {}
}
