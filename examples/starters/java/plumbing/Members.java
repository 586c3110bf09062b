package plumbing;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** A configuration without an index, as in a log entry or an operator's request (lab 6). */
public record Members(Set<String> voters, Set<String> learners, Joint joint) {
  public Members {
    voters = sorted(voters);
    learners = sorted(learners);
  }

  public Members(Set<String> voters, Set<String> learners) {
    this(voters, learners, null);
  }

  /** The configuration that these members form in the entry with this index. */
  public Configuration at(int index) {
    return new Configuration(index, voters, learners, joint);
  }

  /** Returns an immutable copy that has the same order at every node. */
  static Set<String> sorted(Collection<String> names) {
    return Collections.unmodifiableSet(new TreeSet<>(names));
  }
}
