package plumbing;

import java.util.Map;

/** The result of a read or a command, for the client. */
public record Result(Map<String, Object> body) {}
