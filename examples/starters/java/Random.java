/**
 * Takes the place of java.util.Random in your files, so that {@code new Random()} follows the lab's
 * seed and not the clock. You need not change this file.
 */
final class Random extends java.util.Random {
  private static final long serialVersionUID = 1;

  Random() {
    super(Double.doubleToLongBits(Math.random()));
  }

  Random(long seed) {
    super(seed);
  }
}
