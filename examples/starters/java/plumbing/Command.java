package plumbing;

/**
 * A client's request to change a register.
 *
 * @param op "write" or "cas"
 * @param from the value that a compare-and-set expects, or null
 * @param clientId null unless the client may retry the command (lab 5)
 * @param sequence the client's number for the command, or 0 without a clientId
 */
public record Command(
    String op, String key, String from, String value, String clientId, long sequence) {}
