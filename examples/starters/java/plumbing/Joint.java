package plumbing;

import java.util.Set;

/** The old voters during joint consensus. */
public record Joint(Set<String> outgoing) {
  public Joint {
    outgoing = Members.sorted(outgoing);
  }
}
