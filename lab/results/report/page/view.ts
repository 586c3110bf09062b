/**
 * Tracks the visible time range of the timeline, in microseconds. When the range changes, it calls `onChange`
 * so that the caller can repaint.
 */

export type View = ReturnType<typeof createView>;

const leastSpanUs = 200;

export function createView(endUs: number, onChange: () => void) {
  const whole = Math.max(endUs, leastSpanUs);
  const possibleSpan = (us: number): number => Math.min(whole, Math.max(leastSpanUs, us));
  const view = {
    from: 0,
    to: whole,
    whole,
    /** Clamps a time to the visible range. */
    nearest: (us: number): number => Math.min(view.to, Math.max(view.from, us)),
    show(from: number, to: number): void {
      const span = possibleSpan(to - from);
      view.from = Math.min(Math.max(0, (from + to - span) / 2), whole - span);
      view.to = view.from + span;
      onChange();
    },
    /**
     * Multiplies the visible duration by `factor`, so a factor below 1 zooms in. The time `at` stays at the
     * same position on the screen.
     */
    zoom(at: number, factor: number): void {
      const span = possibleSpan((view.to - view.from) * factor);
      const share = (at - view.from) / (view.to - view.from);
      view.show(at - share * span, at + (1 - share) * span);
    },
    pan: (byUs: number): void => view.show(view.from + byUs, view.to + byUs),
  };
  return view;
}

/** Returns about `count` axis ticks. Their spacing is 1, 2 or 5 times a power of ten. */
export function ticks(from: number, to: number, count: number): { step: number; at: number[] } {
  const rough = Math.max(1, (to - from) / count);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => size >= rough) ?? power * 10;
  const first = Math.ceil(from / step) * step;
  const found: number[] = [];
  for (let at = first; at <= to; at += step) found.push(at);
  return { step, at: found };
}

/** Formats a time in seconds, with enough digits to distinguish times that are `stepUs` apart. */
export function timeText(us: number, stepUs: number): string {
  const digits = Math.min(6, Math.max(0, Math.ceil(-Math.log10(stepUs / 1_000_000))));
  return `${(us / 1_000_000).toFixed(digits)} s`;
}
