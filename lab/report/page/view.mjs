/** The part of the run that is in sight, in microseconds. Pure: `onChange` draws. */

const leastSpanUs = 200;

export function createView(endUs, onChange) {
  const whole = Math.max(endUs, leastSpanUs);
  let from = 0;
  let to = whole;

  const show = (wantedFrom, wantedTo) => {
    const span = Math.min(whole, Math.max(leastSpanUs, wantedTo - wantedFrom));
    const middle = (wantedFrom + wantedTo) / 2;
    from = Math.min(Math.max(0, middle - span / 2), whole - span);
    to = from + span;
    onChange();
  };

  return {
    get from() {
      return from;
    },
    get to() {
      return to;
    },
    whole,
    /** The moment itself if it is in sight, else the edge nearest to it. */
    nearest: (us) => Math.min(to, Math.max(from, us)),
    show,
    all: () => show(0, whole),
    /** A factor below 1 zooms in. The moment `at` keeps its place on the screen. */
    zoom(at, factor) {
      const span = Math.min(whole, Math.max(leastSpanUs, (to - from) * factor));
      const share = (at - from) / (to - from);
      show(at - share * span, at + (1 - share) * span);
    },
    pan(byUs) {
      show(from + byUs, to + byUs);
    },
  };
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
