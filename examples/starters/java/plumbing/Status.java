package plumbing;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The response to GET /status (docs/reference/contract.md). Labs 2 and 5 add fields by chaining calls. */
public final class Status {
  private final Map<String, Object> fields;

  /** The leader is null if it is unknown. */
  public Status(Role role, long term, String leader) {
    String name = role.name().toLowerCase(Locale.ROOT);
    fields = Json.object("id", Settings.ME, "role", name, "term", term, "leader", leader);
  }

  public Status lastLogIndex(int index) {
    return with("lastLogIndex", index);
  }

  public Status commitIndex(int index) {
    return with("commitIndex", index);
  }

  public Status appliedIndex(int index) {
    return with("appliedIndex", index);
  }

  public Status appliedHash(String hash) {
    return with("appliedHash", hash);
  }

  public Status snapshotIndex(int index) {
    return with("snapshotIndex", index);
  }

  public Status snapshotsInstalled(int count) {
    return with("snapshotsInstalled", count);
  }

  /** Completes Raft's status with the node's features and configuration. */
  static Response report(Handlers raft, List<?> features) {
    var status = raft.status().with("features", features);
    if (features.contains("membership")) status.addConfiguration(raft.membership());
    return new Response(200, status.fields);
  }

  private void addConfiguration(Configuration config) {
    with("voters", config.voters());
    with("learners", config.learners());
    with("configIndex", config.index());
    boolean isOutgoing = config.joint() != null && config.joint().outgoing().contains(Settings.ME);
    boolean isVoter = isOutgoing || config.voters().contains(Settings.ME);
    if (fields.get("role").equals("follower") && !isVoter) {
      with("role", config.learners().contains(Settings.ME) ? "learner" : "idle");
    }
  }

  private Status with(String name, Object value) {
    fields.put(name, value);
    return this;
  }
}
