/**
 * Finds the free-form lines in a node's log, such as debug output, as opposed to its trace lines
 * (`docs/reference/trace.md`). Reports quote them, but they never affect a verdict.
 */
import type { NodeId } from './history.ts';
import { incarnationMark } from './trace.ts';
import { withoutColours } from '../../support/without-colours.ts';

/** The log of each node. Every line starts with a timestamp. */
export type NodeLogs = ReadonlyMap<NodeId, string>;

/** Allowance for the delay between a node printing a line and the lab timestamping it. */
const captureDelayNsMax = 5e7;
/** Lines printed more than this long before an event are considered unrelated to it. */
const lookBackNs = 1e9;
const linesMax = 3;
const charactersMax = 200;
/**
 * How many characters of a log line are parsed. This is enough for the lab's timestamp, the node's own
 * timestamp, and the text that a report quotes.
 */
const lineLengthMax = 1_000;

/** Returns whether the log has any line from the node other than trace lines. */
export function hasFreeFormLines(log: string): boolean {
  return /^ *\d+\.\d{3} s {2}(?!\{"raft":|--- life |\[raft-lab\]|raft-lab:)\S/m.test(log);
}

const notFreeForm = new RegExp(String.raw`^\{"raft":|^${incarnationMark}|^\[raft-lab\]|^raft-lab:|^\s*$`);
/**
 * Matches the date and time that Go's `log` and similar loggers print. It is removed from quoted lines,
 * because reports show the time since the start of the run instead.
 */
const timeOfDay = /^\d{4}[/-]\d\d[/-]\d\d[ T]\d\d:\d\d:\d\d(?:[.,]\d+)?Z? */;

/** Returns a printed line as reports quote it, or an empty list if the line is not free-form. */
export function quotedLine(text: string): readonly string[] {
  return notFreeForm.test(text) ? [] : [withoutColours(text).replace(timeOfDay, '').slice(0, charactersMax)];
}

/** Returns the last free-form lines that a node printed up to an event at `atNs`. */
export function printedAt(logs: NodeLogs, node: NodeId, atNs: number): readonly string[] {
  const log = logs.get(node) ?? '';
  const found: string[] = [];
  let to = endOf(log, atNs + captureDelayNsMax);
  while (to > 0 && found.length < linesMax) {
    const from = log.lastIndexOf('\n', to - 1) + 1;
    const line = log.slice(from, Math.min(to, from + lineLengthMax));
    const [, seconds, text = ''] = /^ *(\d+\.\d{3}) s {2}(.*)$/s.exec(line) ?? [];
    if (seconds !== undefined && Number(seconds) * 1e9 < atNs - lookBackNs) break;
    found.unshift(...quotedLine(text));
    to = from - 1;
  }
  return found;
}

/** Returns the lines that a node has printed from `sinceNs` on, without colours and timestamps, which are rounded to 1 ms. */
export function printedSince(log: string, sinceNs: number): string[] {
  return withoutColours(log.slice(endOf(log, sinceNs - 5e5)))
    .split(/\r?\n/)
    .flatMap((line) => /^ *\d+\.\d{3} s {2}(?!--- life )(.*)/s.exec(line)?.[1] ?? []);
}

/**
 * Finds the last line whose timestamp is at most `byNs`, and returns the offset at which that line ends. Uses
 * binary search, because logs can be huge.
 */
function endOf(log: string, byNs: number): number {
  let [low, high] = [0, log.length];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const from = log.lastIndexOf('\n', middle - 1) + 1;
    const end = log.indexOf('\n', middle);
    const to = end < 0 ? log.length : end;
    if (Number.parseFloat(log.slice(from, from + 20)) * 1e9 > byNs) high = Math.min(from, high - 1);
    else low = to + 1;
  }
  return Math.max(0, low - 1);
}
