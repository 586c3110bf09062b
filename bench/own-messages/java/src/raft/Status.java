package raft;

/** A view of the node at one instant, taken when all of its state is on disk. */
record Status(
    String id, String role, long term, String leader, int commitIndex, int appliedIndex,
    int lastLogIndex, String appliedHash, int electionsStarted) {

  String toJson() {
    return "{\"id\":" + Json.quote(id) + ",\"role\":" + Json.quote(role) + ",\"term\":" + term
        + ",\"leader\":" + Json.quote(leader) + ",\"commitIndex\":" + commitIndex
        + ",\"appliedIndex\":" + appliedIndex + ",\"lastLogIndex\":" + lastLogIndex
        + ",\"appliedHash\":" + Json.quote(appliedHash)
        + ",\"electionsStarted\":" + electionsStarted
        + ",\"snapshotIndex\":0,\"snapshotsInstalled\":0,\"features\":[]}";
  }
}
