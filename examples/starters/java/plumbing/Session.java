package plumbing;

/** A client's latest command, and its result (lab 5). */
public record Session(long sequence, Result result) {}
