/** The part of the run that is in sight, in microseconds. Pure: `onChange` draws. */

const leastSpanUs = 200;

export function createView(endUs, onChange) {
  const whole = Math.max(endUs, leastSpanUs);
  const possibleSpan = (us) => Math.min(whole, Math.max(leastSpanUs, us));
  const view = {
    from: 0,
    to: whole,
    whole,
    /** The moment itself if it is in sight, else the edge nearest to it. */
    nearest: (us) => Math.min(view.to, Math.max(view.from, us)),
    show(from, to) {
      const span = possibleSpan(to - from);
      view.from = Math.min(Math.max(0, (from + to - span) / 2), whole - span);
      view.to = view.from + span;
      onChange();
    },
    /** A factor below 1 zooms in. The moment `at` keeps its place on the screen. */
    zoom(at, factor) {
      const span = possibleSpan((view.to - view.from) * factor);
      const share = (at - view.from) / (view.to - view.from);
      view.show(at - share * span, at + (1 - share) * span);
    },
    pan: (byUs) => view.show(view.from + byUs, view.to + byUs),
  };
  return view;
}

/** Round numbers for an axis: multiples of 1, 2 or 5 in some power of ten, about `count` of them. */
export function ticks(from, to, count) {
  const rough = Math.max(1, (to - from) / count);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((one) => one >= rough) ?? power * 10;
  const first = Math.ceil(from / step) * step;
  const found = [];
  for (let at = first; at <= to; at += step) found.push(at);
  return { step, at: found };
}

/** A moment in seconds, as exact as the step between ticks. */
export function timeText(us, stepUs) {
  const digits = Math.min(6, Math.max(0, Math.ceil(-Math.log10(stepUs / 1_000_000))));
  return `${(us / 1_000_000).toFixed(digits)} s`;
}
