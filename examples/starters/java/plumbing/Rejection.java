package plumbing;

/** The reasons to refuse a membership change. */
public enum Rejection {
  CHANGE_IN_PROGRESS(409, "change-in-progress"),
  STALE_CONFIGURATION(412, "stale-configuration"),
  UNSUPPORTED(501, "unsupported");

  final int status;
  final String type;

  Rejection(int status, String type) {
    this.status = status;
    this.type = type;
  }
}
