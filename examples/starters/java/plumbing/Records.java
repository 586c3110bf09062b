package plumbing;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import plumbing.Messages.Request;

/**
 * Converts between records and JSON objects. A record that implements a sealed interface has its
 * class name in the field "type".
 */
final class Records {
  private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

  /** Leaves out the components that are null. */
  static Map<String, Object> fieldsOf(Record record) {
    var fields = Json.object();
    if (record instanceof Request || record instanceof Journal.JournalRecord) {
      fields.put("type", record.getClass().getSimpleName());
    }
    try {
      for (var component : componentsOf(record.getClass())) {
        Object value = component.getAccessor().invoke(record);
        if (value != null) fields.put(component.getName(), value);
      }
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
    if (record instanceof Entry entry && entry.configuration() == null) {
      fields.put("command", entry.command()); // the protocol needs the null of a no-op
    }
    return fields;
  }

  /** Ignores unknown fields. Throws an IllegalArgumentException if the others do not fit. */
  static <T> T decode(Map<?, ?> fields, Class<T> type) {
    if (type.isSealed()) {
      for (var each : type.getPermittedSubclasses()) {
        if (each.getSimpleName().equals(fields.get("type"))) return type.cast(decode(fields, each));
      }
      throw new IllegalArgumentException("unknown type: " + fields.get("type"));
    }
    var components = componentsOf(type);
    var types = new Class<?>[components.length];
    var values = new Object[components.length];
    try {
      for (int at = 0; at < components.length; at++) {
        types[at] = components[at].getType();
        values[at] = convert(fields.get(components[at].getName()), components[at].getGenericType());
      }
      return type.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException | RuntimeException error) {
      throw new IllegalArgumentException("invalid " + type.getSimpleName(), error);
    }
  }

  private static Object convert(Object value, Type type) {
    if (value == null) return null;
    if (type == int.class || type == Integer.class) return Math.toIntExact((Long) value);
    if (type instanceof Class<?> plain) {
      boolean isObject = plain.isRecord() || plain == Journal.JournalRecord.class;
      return isObject ? decode((Map<?, ?>) value, plain) : value;
    }
    var generic = (ParameterizedType) type;
    Type[] arguments = generic.getActualTypeArguments();
    if (generic.getRawType() == Map.class) {
      var map = new LinkedHashMap<>();
      ((Map<?, ?>) value).forEach((name, field) -> map.put(name, convert(field, arguments[1])));
      return map;
    }
    var items = new ArrayList<>();
    for (Object item : (List<?>) value) items.add(convert(item, arguments[0]));
    return generic.getRawType() == Set.class ? Set.copyOf(items) : items;
  }

  private static RecordComponent[] componentsOf(Class<?> type) {
    return COMPONENTS.computeIfAbsent(type, Class::getRecordComponents);
  }
}
