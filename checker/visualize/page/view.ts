/** Page script: the visible time range, which all keys share, and the formatting of times. */
export const view = String.raw`
const positions = [...operations, ...data.annotations].flatMap(({ call, end, from, to }) => [call ?? from, end ?? to]).filter(Number.isFinite);
const first = positions.reduce((a, b) => Math.min(a, b), Infinity);
const last = positions.reduce((a, b) => Math.max(a, b), -Infinity);
const length = last > first ? last - first : 1;
// Pending operations need some space after the last event.
const whole = positions.length === 0 ? { from: 0, to: 1 } : { from: first - length * 0.01, to: last + length * 0.06 };
const view = { ...whole };

function look(from, to) {
  const span = Math.min(Math.max(to - from, length / 1e8), whole.to - whole.from);
  const middle = (from + to) / 2;
  view.from = Math.min(Math.max(middle - span / 2, whole.from), whole.to - span);
  view.to = view.from + span;
  repaint();
}
const move = (share) => look(view.from + (view.to - view.from) * share, view.to + (view.to - view.from) * share);
function zoom(factor, around = (view.from + view.to) / 2) {
  look(around - (around - view.from) * factor, around + (view.to - around) * factor);
}

/** Width of the row labels on the left, in pixels. */
const gutter = 84;
/** The page width, cached because reading it for every bar would force a layout each time. */
let width = document.documentElement.clientWidth;
const x = (position) => gutter + ((position - view.from) / (view.to - view.from)) * (width - gutter);
const positionAt = (pixel) => view.from + ((pixel - gutter) / (width - gutter)) * (view.to - view.from);

/** Positions have no unit. Times use ms or s, depending on the length of the history. */
const [unit, one] = !data.isTimed ? ['', 1] : length < 1e3 ? [' ms', 1] : [' s', 1e3];

/** Returns the axis ticks at round times or whole positions, each with its label. */
function ticks() {
  const apart = 80;
  const least = Math.max(((view.to - view.from) / one / (width - gutter)) * apart, data.isTimed ? 0 : 1);
  const ten = 10 ** Math.floor(Math.log10(least));
  const step = [1, 2, 5, 10].map((times) => times * ten).find((size) => size >= least);
  const found = [];
  for (let count = Math.ceil(view.from / one / step); count * step * one <= view.to; count++) {
    found.push({ position: count * step * one, label: +(count * step).toPrecision(12) + unit });
  }
  return found;
}

const moment = (position) => (data.isTimed ? (position / one).toFixed(3) : position) + unit;
`;
