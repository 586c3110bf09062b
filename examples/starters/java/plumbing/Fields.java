package plumbing;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** Copies Raft's fields, including the private ones, into values that Json can write. */
final class Fields {
  private static final int DEPTH_MAX = 12;
  private static final int ITEMS_MAX = 2_000;
  private static final int TEXT_LENGTH_MAX = 200;
  private static final int VALUES_PER_FIELD_MAX = 30_000;

  /** The lab would round a larger integer. */
  private static final double EXACT_MAX = 0x1p53;

  private static final ClassValue<List<Field>> MEMBERS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          if (isOfJdk(type)) return List.of();
          var members = new ArrayList<>(get(type.getSuperclass()));
          for (var field : type.getDeclaredFields()) {
            boolean isOwn = !field.isSynthetic() && !Modifier.isStatic(field.getModifiers());
            if (isOwn && field.trySetAccessible()) members.add(field);
          }
          return members;
        }
      };

  private final List<Object> parents = new ArrayList<>();
  private int room = VALUES_PER_FIELD_MAX;

  static Object of(Handlers raft) {
    return new Fields().copy(raft);
  }

  private Object copy(Object value) {
    room--;
    if (value == null || value instanceof Boolean) return value;
    if (value instanceof String text) {
      if (text.length() <= TEXT_LENGTH_MAX) return text;
      return note(text.substring(0, TEXT_LENGTH_MAX) + "… (" + text.length() + " characters)");
    }
    if (value instanceof Enum<?> constant) return constant.name();
    if (value instanceof Character || value instanceof StringBuilder) return copy(value.toString());
    if (value instanceof Number number && isOfJdk(value.getClass())) {
      if (!(Math.abs(number.doubleValue()) < EXACT_MAX)) return note(number.toString());
      // Any other number may be mutable.
      return value instanceof Integer || value instanceof Long ? value : number.doubleValue();
    }
    for (Object parent : parents) if (parent == value) return note("cycle");
    if (parents.size() > DEPTH_MAX || room < 0) return note("…");
    parents.add(value);
    try {
      return contentsOf(value);
    } catch (IllegalAccessException | ConcurrentModificationException error) {
      return note(error.getClass().getSimpleName()); // as for a subList whose list has changed
    } finally {
      parents.remove(parents.size() - 1);
    }
  }

  private Object contentsOf(Object value) throws IllegalAccessException {
    var type = value.getClass();
    if (type.isArray()) {
      int length = Array.getLength(value);
      var items = IntStream.range(0, length).mapToObj(at -> Array.get(value, at));
      return list(items.iterator(), length);
    }
    if (value instanceof Optional<?> optional) return copy(optional.orElse(null));
    if (value instanceof AtomicReference<?> reference) return copy(reference.get());
    if (value instanceof AtomicBoolean flag) return flag.get();
    if (value instanceof Map<?, ?> map && storesInJdk(type)) return entries(map);
    if (value instanceof Collection<?> items && storesInJdk(type)) {
      var copies = list(items.iterator(), items.size());
      if (value instanceof Set && !(value instanceof SortedSet)) {
        copies.sort(Comparator.comparing(Json::write));
      }
      return copies;
    }
    if (type.isHidden()) return note("function");
    if (isOfJdk(type) || type == Client.class || type == Journal.class) {
      return note(type.getSimpleName());
    }
    var members = Json.object();
    for (var field : MEMBERS.get(type)) {
      if (parents.size() == 1) room = VALUES_PER_FIELD_MAX;
      members.put(field.getName(), copy(field.get(value)));
    }
    return members.isEmpty() && parents.size() > 1 ? note(type.getSimpleName()) : members;
  }

  private List<Object> list(Iterator<?> items, int size) {
    var copies = new ArrayList<>();
    while (items.hasNext() && copies.size() < ITEMS_MAX && room > 0) copies.add(copy(items.next()));
    if (copies.size() < size) copies.add(note(size - copies.size() + " more"));
    return copies;
  }

  private Map<String, Object> entries(Map<?, ?> map) {
    var copies = new TreeMap<String, Object>();
    for (var entry : map.entrySet()) {
      if (copies.size() == ITEMS_MAX || room <= 0) {
        copies.put("…", note(map.size() - copies.size() + " more"));
        break;
      }
      Object key = copy(entry.getKey());
      String name = key instanceof String text && !text.equals("$") ? text : Json.write(key);
      if (copies.containsKey(name)) name += " #" + (copies.size() + 1); // as for two clients
      copies.put(name, copy(entry.getValue()));
    }
    return copies;
  }

  private static boolean isOfJdk(Class<?> type) {
    return type.getModule().isNamed();
  }

  /** A collection of your own is shown by its fields, because its methods could change them. */
  private static boolean storesInJdk(Class<?> type) {
    if (!isOfJdk(type)) return storesInJdk(type.getSuperclass());
    return type != Object.class && !Modifier.isAbstract(type.getModifiers());
  }

  /** Stands for something that JSON lacks, or that is left out. */
  private static Object note(String text) {
    return Json.object("$", text);
  }
}
