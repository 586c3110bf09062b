package plumbing;

/** The data is an encoded {@link State}. The configuration is null until lab 6. */
public record Snapshot(int index, long term, String data, Configuration configuration) {}
