package plumbing;

/** A log entry has a command, a configuration, or neither (a no-op). What it lacks is null. */
public record Entry(long term, Command command, Members configuration) {
  public Entry(long term, Command command) {
    this(term, command, null);
  }
}
