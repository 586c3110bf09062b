/** Lines that nodes printed in words of their own, beside the lines of `docs/trace.md`. It explains, and decides nothing. */
import type { NodeId } from './history.ts';
import { incarnationMark } from './trace.ts';

/** The log of each node, with the time before each line. */
export type NodeLogs = ReadonlyMap<NodeId, string>;

/** The lab reads a line some time after it was printed. */
const heardWithinNs = 5e7;
/** Earlier lines tell of something else. */
const lastingNs = 1e9;
const linesMax = 3;
const lettersMax = 200;
/** Of a longer line only the beginning is read: the lab's time, the node's own, and the text that is shown. */
const lineLengthMax = 1_000;

/** Whether a node printed anything but its trace. */
export function hasOwnLines(log: string): boolean {
  return /^ *\d+\.\d{3} s {2}(?!\{"raft":|--- life |\[raft-lab\]|raft-lab:)\S/m.test(log);
}

const notOwn = new RegExp(String.raw`^\{"raft":|^${incarnationMark}|^\[raft-lab\]|^raft-lab:|^\s*$`);
/** Go's `log` and others print the time of day, and the lab knows the time in the run. */
const timeOfDay = /^\d{4}[/-]\d\d[/-]\d\d[ T]\d\d:\d\d:\d\d(?:[.,]\d+)?Z? */;

/** The last lines that a node printed about something that happened at `atNs`. */
export function printedAt(logs: NodeLogs, node: NodeId, atNs: number): readonly string[] {
  const log = logs.get(node) ?? '';
  const found: string[] = [];
  let to = endOf(log, atNs + heardWithinNs);
  while (to > 0 && found.length < linesMax) {
    const from = log.lastIndexOf('\n', to - 1) + 1;
    const line = log.slice(from, Math.min(to, from + lineLengthMax));
    const [, seconds, text = ''] = /^ *(\d+\.\d{3}) s {2}(.*)$/s.exec(line) ?? [];
    if (seconds !== undefined && Number(seconds) * 1e9 < atNs - lastingNs) break;
    if (!notOwn.test(text)) found.unshift(text.replace(timeOfDay, '').slice(0, lettersMax));
    to = from - 1;
  }
  return found;
}

/** The end of the last line that was heard by then: a log may have a million lines. */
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
