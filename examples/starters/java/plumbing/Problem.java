package plumbing;

/** Ends an invalid HTTP request with an error response. */
final class Problem extends Exception {
  private static final long serialVersionUID = 1;

  final transient Response response;

  Problem(int status, String type, String title) {
    super(title);
    response = Response.problem(status, type, title);
  }

  static Problem badRequest(String title) {
    return new Problem(400, "bad-request", title);
  }
}
