package plumbing;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Loads your classes in virtual time, so that a node never sees another's static fields. */
final class RaftLoader extends ClassLoader {
  private static final Path CLASSES = Path.of(System.getProperty("java.class.path"));
  private static final Set<String> CONSTANTS = Set.of("FEATURES", "serialVersionUID");

  private static RaftLoader current = new RaftLoader();

  private final List<Class<?>> loaded = new ArrayList<>();

  /** Classes without static state are used again, because they are already compiled. */
  static Class<?> freshRaft() throws ClassNotFoundException {
    if (current.hasState()) current = new RaftLoader();
    return current.loadClass("Raft");
  }

  private boolean hasState() {
    // Looking at the fields of a class may load further classes.
    for (int at = 0; at < loaded.size(); at++) {
      for (Field field : loaded.get(at).getDeclaredFields()) {
        boolean isConstant = field.isSynthetic() || CONSTANTS.contains(field.getName());
        if (Modifier.isStatic(field.getModifiers()) && !isConstant) return true;
      }
    }
    return false;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    var known = findLoadedClass(name);
    if (known != null) return known;
    Path file = CLASSES.resolve(name.replace('.', '/') + ".class");
    if (name.startsWith("plumbing.") || !Files.exists(file)) return super.loadClass(name, resolve);
    try {
      byte[] code = Files.readAllBytes(file);
      var defined = defineClass(name, code, 0, code.length);
      loaded.add(defined);
      return defined;
    } catch (IOException error) {
      throw new ClassNotFoundException(name, error);
    }
  }
}
