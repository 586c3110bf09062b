import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.microraft.MembershipChangeMode;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.NotLeaderException;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftLogStats;
import io.microraft.report.RaftNodeReport;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** The requests of adapter.yaml. Status 421 means that a request had no effect, and 503 that its outcome is unknown. */
record HttpApi(RaftNode node, Registers registers) implements HttpHandler {
  private record Response(int status, String body) {}

  private static final Response OK = new Response(200, "ok");
  private static final int TIMEOUT_SECONDS = 3;

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    Response response;
    try {
      response = route(exchange.getRequestURI().getPath(), parse(exchange.getRequestURI().getQuery()));
    } catch (CompletionException error) {
      Throwable cause = error.getCause();
      boolean isRefused = cause instanceof NotLeaderException || cause instanceof CannotReplicateException;
      response = new Response(isRefused ? 421 : 503, cause.getClass().getSimpleName());
    }
    try (exchange) {
      byte[] body = response.body().getBytes(UTF_8);
      exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static Map<String, String> parse(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : query == null ? new String[0] : query.split("&")) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2) parameters.put(parts[0], parts[1]);
    }
    return parameters;
  }

  private Response route(String path, Map<String, String> query) {
    String key = query.get("key");
    String id = query.get("id");
    return switch (path) {
      case "/read" -> read(key);
      case "/write" -> replicate(new Registers.Write(key, query.get("value")));
      case "/cas" -> replicate(new Registers.CompareAndSet(key, query.get("from"), query.get("value")));
      case "/status" -> status();
      case "/digest" -> digest();
      case "/snapshot" -> done(node.takeSnapshot());
      case "/members" -> members();
      case "/add" -> change(MembershipChangeMode.ADD_LEARNER, id, query.get("address"));
      case "/promote" -> change(MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER, id, null);
      case "/remove" -> change(MembershipChangeMode.REMOVE_MEMBER, id, null);
      case "/transfer" -> find(node.getCommittedMembers(), id)
          .map(member -> done(node.transferLeadership(member)))
          .orElse(new Response(421, "no such member"));
      default -> new Response(404, "no such path");
    };
  }

  private Response read(String key) {
    String value =
        await(node.query(new Registers.Read(key), QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty()));
    return value == null ? new Response(404, "") : new Response(200, value);
  }

  private Response replicate(Object operation) {
    Boolean hasWritten = await(node.replicate(operation));
    return hasWritten ? OK : new Response(412, "mismatch");
  }

  private Response status() {
    RaftNodeReport report = await(node.getReport());
    RaftEndpoint leader = report.getTerm().getLeaderEndpoint();
    RaftLogStats log = report.getLog();
    return json(
        """
        {"role":"%s","term":%d,"leader":"%s","lastLogIndex":%d,"commitIndex":%d,
         "snapshotIndex":%d,"snapshotsInstalled":%d}""",
        report.getRole(),
        report.getTerm().getTerm(),
        leader == null ? "" : leader.getId(),
        log.getLastLogOrSnapshotIndex(),
        log.getCommitIndex(),
        log.getLastSnapshotIndex(),
        log.getInstallSnapshotCount());
  }

  private Response digest() {
    Registers.Digest digest = registers.digest();
    return json("{\"hash\":\"%x\",\"index\":%d}", digest.hash(), digest.index());
  }

  private Response members() {
    RaftGroupMembers members = node.getCommittedMembers();
    String entries = members.getMembers().stream()
        .map(each -> "{\"id\":\"%s\",\"voter\":%b}".formatted(each.getId(), members.getVotingMembers().contains(each)))
        .collect(joining(","));
    return json("[%s]", entries);
  }

  /** Succeeds also if the change is already committed, because the lab repeats a request that has timed out. */
  private Response change(MembershipChangeMode mode, String id, String address) {
    RaftGroupMembers members = node.getCommittedMembers();
    Optional<RaftEndpoint> member = find(members, id);
    boolean isDone = switch (mode) {
      case ADD_LEARNER -> member.isPresent();
      case ADD_OR_PROMOTE_TO_FOLLOWER -> member.filter(members.getVotingMembers()::contains).isPresent();
      case REMOVE_MEMBER -> member.isEmpty();
    };
    if (isDone) {
      // Only a commit shows that this node leads, and so knows the latest members.
      await(node.replicate(new Registers.NoOp()));
      boolean isCurrent = node.getEffectiveMembers().getLogIndex() == members.getLogIndex();
      return isCurrent ? OK : new Response(503, "the members have changed");
    }
    if (member.isEmpty() && address == null) return new Response(421, "no such member");
    return done(node.changeMembership(member.orElse(new Endpoint(id, address)), mode, members.getLogIndex()));
  }

  private static Optional<RaftEndpoint> find(RaftGroupMembers members, String id) {
    return members.getMembers().stream().filter(member -> member.getId().equals(id)).findAny();
  }

  private static Response json(String format, Object... values) {
    return new Response(200, format.formatted(values));
  }

  private static <T> Response done(CompletableFuture<Ordered<T>> future) {
    await(future);
    return OK;
  }

  /** Times out on a copy, because the future itself belongs to MicroRaft. */
  private static <T> T await(CompletableFuture<Ordered<T>> future) {
    return future.copy().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join().getResult();
  }
}
