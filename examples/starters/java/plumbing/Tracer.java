package plumbing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Records between which calls to the plumbing Raft changes its state. The lab asks for this after a
 * failure.
 */
final class Tracer {
  private static final StackWalker WALKER =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private final Map<String, String> state = new HashMap<>();
  private List<Object> changes = new ArrayList<>();
  private String lastStack = "";
  private Object lastFields;

  /** Null while its constructor runs. */
  private Handlers raft;

  /** Notes the changes since the last call, and returns the current stack. */
  String visit() {
    String stack = ownStack();
    if (raft != null) {
      // The state of the paper's Figure 2, if it has the names of the tutorial.
      note("term", field("currentTerm"), stack);
      note("vote", field("votedFor"), stack);
      note("role", field("role"), stack);
      if (field("log") instanceof List<?> log) {
        Object last = log.isEmpty() ? null : log.get(log.size() - 1);
        note("log", log.size() + " " + (last instanceof Entry entry ? entry.term() : 0), stack);
      }
      if (field("snapshot") instanceof Snapshot snapshot) note("snapshot", snapshot.index(), stack);
      note("commit", field("commitIndex"), stack);
    }
    if (!stack.isEmpty()) lastStack = stack;
    return stack;
  }

  /** Returns the trace of the event that has just ended. */
  Map<String, Object> take(Handlers handlers) {
    raft = handlers;
    visit();
    var trace = Json.object("changes", changes);
    Object fields = Fields.of(raft);
    if (!fields.equals(lastFields)) trace.put("fields", fields);
    lastFields = fields;
    changes = new ArrayList<>();
    lastStack = "";
    return trace;
  }

  private void note(String variable, Object value, String stack) {
    if (value == null) return;
    String text = value.toString();
    if (text.equals(state.put(variable, text))) return;
    changes.add(
        Json.object("variable", variable, "value", text, "stack", stack, "since", lastStack));
  }

  /** Returns null if Raft has no such field, and "null" if that is its value. */
  private Object field(String name) {
    try {
      var field = raft.getClass().getDeclaredField(name);
      field.setAccessible(true);
      Object value = field.get(raft);
      return value == null ? "null" : value;
    } catch (ReflectiveOperationException absent) {
      return null;
    }
  }

  /** Lists the lines of your classes that are running, the innermost first. */
  private static String ownStack() {
    var lines = new StringJoiner(" ");
    WALKER.forEach(
        frame -> {
          if (frame.getDeclaringClass().getClassLoader() instanceof RaftLoader) {
            lines.add(frame.getFileName() + ":" + frame.getLineNumber());
          }
        });
    return lines.toString();
  }
}
