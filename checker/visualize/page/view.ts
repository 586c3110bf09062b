/** The visible time range, which all keys share, and the formatting of times. */
import { repaint } from './frame.ts';
import { data, operations } from './history.ts';

const positions = [
  ...operations.flatMap(({ call, end }) => [call, end]),
  ...data.annotations.flatMap(({ from, to }) => [from, to]),
].filter(Number.isFinite);
const first = positions.reduce((a, b) => Math.min(a, b), Infinity);
const last = positions.reduce((a, b) => Math.max(a, b), -Infinity);
export const length = last > first ? last - first : 1;
// Pending operations need some space after the last event.
export const whole =
  positions.length === 0 ? { from: 0, to: 1 } : { from: first - length * 0.01, to: last + length * 0.06 };
export const view = { ...whole };

export function look(from: number, to: number): void {
  const span = Math.min(Math.max(to - from, length / 1e8), whole.to - whole.from);
  const middle = (from + to) / 2;
  view.from = Math.min(Math.max(middle - span / 2, whole.from), whole.to - span);
  view.to = view.from + span;
  repaint();
}
export const move = (share: number): void =>
  look(view.from + (view.to - view.from) * share, view.to + (view.to - view.from) * share);
export function zoom(factor: number, around = (view.from + view.to) / 2): void {
  look(around - (around - view.from) * factor, around + (view.to - around) * factor);
}

/** Width of the row labels on the left, in pixels. */
export const gutter = 84;
/** The page width, cached because reading it for every bar would force a layout each time. */
export let width = document.documentElement.clientWidth;
export function fitWidth(): void {
  width = document.documentElement.clientWidth;
  repaint();
}
export const x = (position: number): number =>
  gutter + ((position - view.from) / (view.to - view.from)) * (width - gutter);
export const positionAt = (pixel: number): number =>
  view.from + ((pixel - gutter) / (width - gutter)) * (view.to - view.from);

/** Positions have no unit. Times use ms or s, depending on the length of the history. */
const [unit, one] = !data.isTimed ? ['', 1] : length < 1e3 ? [' ms', 1] : [' s', 1e3];

/** Returns the axis ticks at round times or whole positions, each with its label. */
export function ticks(): { position: number; label: string }[] {
  const apart = 80;
  const least = Math.max(((view.to - view.from) / one / (width - gutter)) * apart, data.isTimed ? 0 : 1);
  const ten = 10 ** Math.floor(Math.log10(least));
  const step = [1, 2, 5, 10].map((times) => times * ten).find((size) => size >= least) ?? 10 * ten;
  const found = [];
  for (let count = Math.ceil(view.from / one / step); count * step * one <= view.to; count++) {
    found.push({ position: count * step * one, label: `${Number((count * step).toPrecision(12))}${unit}` });
  }
  return found;
}

export const moment = (position: number): string =>
  `${data.isTimed ? (position / one).toFixed(3) : position}${unit}`;
