package plumbing;

import java.lang.reflect.Field;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/** Makes the JDK's randomness follow the lab's seed. It has no API for that. */
final class Seeds {
  /** Seeds Math.random, Collections.shuffle, ThreadLocalRandom, and the order of Set.of. */
  static void set(long seed) throws ReflectiveOperationException {
    var seeds = new Random(seed);
    var holder = Class.forName("java.lang.Math$RandomNumberGeneratorHolder");
    ((Random) field(holder, "randomNumberGenerator").get(null)).setSeed(seeds.nextLong());
    field(Collections.class, "r").set(null, new Random(seeds.nextLong()));
    ThreadLocalRandom.current(); // its first call chooses a seed
    field(Thread.class, "threadLocalRandomSeed").set(Thread.currentThread(), seeds.nextLong());
    var immutable = Class.forName("java.util.ImmutableCollections");
    setFinal(field(immutable, "SALT32L"), "putLong", long.class, seeds.nextLong() >>> 32);
    setFinal(field(immutable, "REVERSE"), "putBoolean", boolean.class, seeds.nextBoolean());
  }

  private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    var field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static void setFinal(Field field, String setter, Class<?> type, Object value)
      throws ReflectiveOperationException {
    var api = Class.forName("jdk.internal.misc.Unsafe");
    Object unsafe = api.getMethod("getUnsafe").invoke(null);
    Object base = api.getMethod("staticFieldBase", Field.class).invoke(unsafe, field);
    Object offset = api.getMethod("staticFieldOffset", Field.class).invoke(unsafe, field);
    api.getMethod(setter, Object.class, long.class, type).invoke(unsafe, base, offset, value);
  }
}
