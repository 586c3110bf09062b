/** Describes the file operations that led to a crash state, and says which of them were lost. */
import type { Change, Flush, Injection, FileOperation } from '../../disks/record/operation.ts';
import type { ChosenCrash } from './choose-crashes.ts';
import type { RecordedRun } from './record-run.ts';

interface Line {
  readonly text: string;
  /** Whether the line tells of a loss, a fault, or what makes a loss matter. */
  readonly isCause: boolean;
  /** Whether the operation itself was lost, torn or made to fail. */
  readonly isFaulty?: boolean;
}

export interface DescribedCalls {
  /** The node's last file operations, and which of them were lost. */
  readonly calls: readonly string[];
  /** The indexes in `calls` of the operations that were lost, torn or made to fail. */
  readonly faultyCalls: readonly number[];
}

/** How many lines are shown before the power cut, and around each of the first and last causes. */
const [lastLinesShown, contextLines, causesShown] = [5, 1, 2];

export function describeCalls(
  { record, moments }: Pick<RecordedRun, 'record' | 'moments'>,
  crash: Omit<ChosenCrash, 'directory'>,
): DescribedCalls {
  const done = mergeWrites(
    record.operations.filter(({ index }) => index < crash.point),
    crash,
  );
  const grants = moments.filter(({ messageCount }) => messageCount <= crash.moment.messageCount);
  const timeline = [
    ...done.map((run) => ({ at: run.last.index, ...describeRun(run, crash, record.operations) })),
    ...grants.flatMap(({ grant, position }) =>
      grant === undefined ? [] : { at: position - 1, text: `n1 ${grant.says}`, isCause: false },
    ),
  ].toSorted((a, b) => a.at - b.at);
  const lines = timeline.filter(({ text, isCause }, at) => isCause || text !== timeline[at - 1]?.text);
  const shown = excerptOf(lines);
  return {
    calls: [...shown.map(({ text }) => text), 'the power fails'],
    faultyCalls: shown.flatMap(({ isFaulty }, at) => (isFaulty === true ? at : [])),
  };
}

/** An operation, or consecutive writes to one file that are all lost or all kept. */
interface Run {
  readonly last: FileOperation;
  readonly bytes: number;
}

function mergeWrites(
  operations: readonly FileOperation[],
  { lost, torn }: Omit<ChosenCrash, 'directory'>,
): Run[] {
  const runs: Run[] = [];
  for (const last of operations) {
    const previous = runs.at(-1);
    const continues =
      last.kind === 'write' &&
      last !== torn?.write &&
      previous?.last.kind === 'write' &&
      previous.last.file === last.file &&
      lost.includes(previous.last) === lost.includes(last);
    const earlierBytes = continues ? (runs.pop()?.bytes ?? 0) : 0;
    runs.push({ last, bytes: earlierBytes + (last.kind === 'write' ? last.bytes.length : 0) });
  }
  return runs;
}

function describeRun(
  run: Run,
  { lost, torn }: Omit<ChosenCrash, 'directory'>,
  all: readonly FileOperation[],
): Line {
  const { last } = run;
  const text = describeOperation(run);
  const change = lost.find((candidate) => candidate === last);
  if (change !== undefined)
    return { text: `LOST: ${text}; ${whyLost(change, all)}`, isCause: true, isFaulty: true };
  const isFaulty = last.kind === 'injection';
  if (last !== torn?.write) return { text, isCause: isFaulty || isRevived(last, lost), isFaulty };
  const remains = torn.hasZeros
    ? 'the file grew, but holds zeros there'
    : `only the first ${torn.keptBytes} reached the disk`;
  return { text: `TORN: ${text}; ${remains}`, isCause: true, isFaulty: true };
}

/** Whether this writes to a file that has been replaced or removed, and that may be back after the power cut. */
function isRevived({ kind, path }: FileOperation, lost: readonly Change[]): boolean {
  return (
    kind === 'write' &&
    path.endsWith(' (deleted)') &&
    lost.some((change) => change.kind === 'rename' || change.kind === 'remove')
  );
}

function whyLost({ kind, file, index }: Change, all: readonly FileOperation[]): string {
  if (kind !== 'write' && kind !== 'truncate' && kind !== 'attributes')
    return 'the directory was not flushed';
  const next = all.find((other) => other.index > index && other.file === file && other.kind !== 'write');
  const hasFailed = next?.kind === 'injection' && next.call === 'flush' && next.effect === 'fail';
  return hasFailed ? 'its flush failed, and a later flush does not retry it' : 'the file was not flushed';
}

function describeOperation({ last: operation, bytes }: Run): string {
  const path = operation.path === '.' ? 'the data directory' : `\`${operation.path}\``;
  switch (operation.kind) {
    case 'create':
      return `created ${path}`;
    case 'link':
      return `linked ${path} to \`${operation.newPath}\``;
    case 'rename':
      return `renamed ${path} to \`${operation.newPath}\``;
    case 'remove':
      return `removed ${path}`;
    case 'attributes':
      return `set the mode, owner or times of ${path}`;
    case 'truncate':
      return `set the length of ${path} to ${operation.length}`;
    case 'write':
      return `wrote ${bytes} ${bytes === 1 ? 'byte' : 'bytes'} to ${path}`;
    case 'flush':
      return `flushed ${describeRange(operation)}${path} (${operation.call})`;
    case 'injection':
      return `FAULT: ${describeInjection(operation, path)}`;
  }
}

function describeRange({ range }: Flush): string {
  return range === undefined ? '' : `bytes ${range.from} to ${range.to - 1} of `;
}

function describeInjection({ call, effect }: Injection, path: string): string {
  if (effect === 'block') return `n1 was killed before it had flushed ${path}, and restarted`;
  if (effect === 'shorten') return `the next write to ${path} stored only half of its bytes`;
  if (effect === 'shorten-then-fail')
    return `the next write to ${path} stored half of its bytes, and the write after it failed (ENOSPC)`;
  return call === 'write' ? `a write to ${path} failed (ENOSPC)` : `a flush of ${path} failed (EIO)`;
}

function excerptOf(lines: readonly Line[]): Line[] {
  const causes = lines.flatMap(({ isCause }, at) => (isCause ? at : []));
  const shownCauses = [...causes.slice(0, causesShown), ...causes.slice(-causesShown)];
  const isShown = (at: number): boolean =>
    at >= lines.length - lastLinesShown || shownCauses.some((cause) => Math.abs(cause - at) <= contextLines);
  const first = lines.findIndex((_, at) => isShown(at));
  const gap = { text: '…', isCause: false };
  return lines.flatMap((line, at) => (isShown(at) ? line : at > first && isShown(at - 1) ? gap : []));
}
