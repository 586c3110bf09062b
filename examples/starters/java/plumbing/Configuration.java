package plumbing;

import java.util.Set;

/** The members of the cluster from this index on. Outside joint consensus, joint is null. */
public record Configuration(int index, Set<String> voters, Set<String> learners, Joint joint) {
  public Configuration {
    voters = Members.sorted(voters);
    learners = Members.sorted(learners);
  }
}
