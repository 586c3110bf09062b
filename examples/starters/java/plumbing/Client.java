package plumbing;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A request that waits for its response (docs/reference/contract.md). Only the first response counts. */
public final class Client {
  private static final int TIMEOUT_S = 10;
  private static final Response MAYBE =
      Response.problem(504, "maybe", "the request may or may not take effect");

  private final CompletableFuture<Response> response = new CompletableFuture<>();

  private Client() {}

  /** A client in virtual time. */
  Client(Consumer<Response> onResponse) {
    response.thenAccept(onResponse);
  }

  /** The request took effect. */
  public void respond(Result result) {
    response.complete(new Response(200, result.body()));
  }

  /** The membership change took effect. */
  public void respond(Configuration config) {
    response.complete(Response.of(config));
  }

  /** The request did not take effect and never will. The leader is null if it is unknown. */
  public void notLeader(String leader) {
    var problem = Response.problem(503, "not-leader", "this node is not the leader");
    problem.body().put("leader", leader);
    response.complete(problem);
  }

  /** The outcome is unknown. A request gets this response by itself after TIMEOUT_S. */
  public void maybe() {
    response.complete(MAYBE);
  }

  /** Refuses a membership change. */
  public void reject(Rejection reason) {
    response.complete(Response.problem(reason.status, reason.type, "the request was rejected"));
  }

  public boolean isWaiting() {
    return !response.isDone();
  }

  /** Passes a new client to Raft, and waits for its response. */
  static Response call(Consumer<Client> handler) {
    var client = new Client();
    Events.run(() -> handler.accept(client));
    return client.response.completeOnTimeout(MAYBE, TIMEOUT_S, TimeUnit.SECONDS).join();
  }
}
