package plumbing;

public enum Role {
  FOLLOWER,
  CANDIDATE,
  LEADER
}
