/** Chooses the parts of a failed run that its failure most likely needs. */
import type { Judgement } from '../../check/verdict.ts';
import { failureToExplain } from '../../explain/story/build-story.ts';
import { hasWritten, type Operation } from '../../formats/history/operations.ts';
import { nodesOf } from '../../scenario/actions/action.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import { activeLines, withEffect, type LineRecord } from './executed-lines.ts';

/** The operations that show a failure: the last write, and the read that contradicts it. */
export interface WitnessOperations {
  readonly write: Operation | undefined;
  readonly read: Operation | undefined;
}

/** The lines from `from` up to `to`, which is excluded. */
type Range = readonly [from: number, to: number];

/** How many faults before the violation an excerpt has. */
const faultCounts = [1, 2, 3, 5, 8];
/** How many faults before and after the write. A loss may show only long after the fault that caused it. */
const faultsAroundWrite = [
  [1, 1],
  [1, 3],
  [3, 3],
] as const;
const scenarioCounts = [1, 2, 4];
/** More excerpts from all over a run could not be tried in time. */
const rangesMax = 12;
/** A wait that was this short found its state already there. */
const instantNs = 2e6;

export function witnessOf({ properties, facts }: Judgement): WitnessOperations {
  const events = failureToExplain(properties)?.evidence[0]?.events ?? [];
  const core = facts.operations.filter(({ invoke }) => events.includes(invoke.index));
  return {
    write: core.findLast(({ completion }) => hasWritten(completion)),
    read: core.findLast(({ completion, outcome }) => outcome === 'ok' && !hasWritten(completion)),
  };
}

/** Returns some excerpts, each in a full and in a lean form. */
export function excerptsOf(lines: readonly LineRecord[], witness: WitnessOperations): LineRecord[][] {
  const ofWitness = withWitness(lines, witness);
  const key = ofWitness === lines ? witness.write?.key : witnessKey;
  return [
    ...rangesOf(untilRead(ofWitness, witness), witness).map((range) => leanExcerpt(ofWitness, range, key)),
    ...rangesOf(lines, witness).map((range) => fullExcerpt(lines, range, key)),
  ].map(withEffect);
}

/** A fault that began after the read did is seldom needed, even if the response came later. */
function untilRead(lines: readonly LineRecord[], { read }: WitnessOperations): readonly LineRecord[] {
  const next = lines.findIndex(
    ({ begun, fromNs }) => begun.length > 0 && fromNs > (read?.startNs ?? Infinity),
  );
  return next > 0 ? lines.slice(0, next) : lines;
}

/** Each range begins with a fault or with a scenario. */
function rangesOf(lines: readonly LineRecord[], { write }: WitnessOperations): Range[] {
  const faults = lines.flatMap(({ begun }, at) => (begun.length > 0 ? at : []));
  const lastScenario = lines.at(-1)?.scenario ?? 0;
  const startOf = (position: number): number => lines.findIndex(({ scenario }) => scenario >= position);
  const suffixes = [
    ...faultCounts.map((count) => faults.at(-count) ?? 0),
    ...scenarioCounts.map((count) => startOf(lastScenario + 1 - count)),
    0,
  ].map((from): Range => [from, lines.length]);
  const around = (next: number, [earlier, later]: readonly [number, number]): Range => [
    faults[next - earlier] ?? 0,
    faults[next + later] ?? lines.length,
  ];
  if (write !== undefined) {
    const next = faults.filter((at) => (lines[at]?.fromNs ?? 0) <= write.endNs).length;
    return [...suffixes, ...faultsAroundWrite.map((counts) => around(next, counts))];
  }
  // What shows only after the last line, such as different states, may come from any fault.
  const showsLate = lines.at(-1)?.toNs !== Infinity;
  const anywhere = faults.flatMap((_, next) => (showsLate && next % 2 === 0 ? [around(next, [0, 3])] : []));
  return [...suffixes, ...anywhere.slice(-rangesMax)];
}

/** Also has the lines that lead up to the range's first fault, and all changes of the members. */
function fullExcerpt(lines: readonly LineRecord[], [from, to]: Range, key: string | undefined): LineRecord[] {
  const isBoundary = ({ begun, ended, scenario }: LineRecord): boolean =>
    begun.length + ended.length > 0 || scenario !== lines[from]?.scenario;
  const start = lines.slice(0, from).findLastIndex(isBoundary) + 1;
  return withContext(lines, [start, to], key, () => true);
}

/** Has no reads of other keys, no waits that took no time, and only the members that the range names. */
function leanExcerpt(lines: readonly LineRecord[], [from, to]: Range, key: string | undefined): LineRecord[] {
  const words = new Set(lines.slice(from, to).flatMap(wordsOf));
  const isIdle = ({ action, fromNs, toNs }: LineRecord): boolean =>
    action.kind === 'wait'
      ? toNs - fromNs < instantNs && !['traffic', 'prints'].includes(action.until)
      : action.kind === 'send' && action.f === 'read' && action.key !== undefined && action.key !== key;
  return withContext(lines, [from, to], key, (line) => wordsOf(line).some((word) => words.has(word))).filter(
    (line) => !isIdle(line),
  );
}

function wordsOf({ action }: LineRecord): string[] {
  return nodesOf(action).flatMap((nodes) => nodes.split('+'));
}

/** Adds what the range builds on: names, latency, active faults, members, and the key's last write. */
function withContext(
  lines: readonly LineRecord[],
  [from, to]: Range,
  key: string | undefined,
  keepsChange: (line: LineRecord) => boolean,
): LineRecord[] {
  const earlier = lines.slice(0, from);
  const own = earlier.filter(({ scenario }) => scenario === lines[from]?.scenario);
  const changes = own.filter((line) => line.begun[0]?.kind === 'membership' && keepsChange(line));
  const context = new Set([
    ...own.filter(({ action }) => action.kind === 'let'),
    own.findLast(({ action }) => action.kind === 'latency'),
    ...activeLines(earlier),
    ...changes,
    ...own.filter(({ action }, at) => action.kind === 'wait' && changes.some((line) => line === own[at - 1])),
    earlier.findLast(({ action }) => key !== undefined && writes(action, key)),
  ]);
  return [...earlier.filter((line) => context.has(line)), ...lines.slice(from, to)];
}

function writes(action: LineRecord['action'], key: string): boolean {
  return 'f' in action && action.f === 'write' && action.key === key;
}

const witnessKey = 'witness';
const witnessActions = parseScenario(
  `try write ${witnessKey} within 4 timeouts\ntry read ${witnessKey} at all`,
).actions;

/** The random clients need luck to repeat their operations. So lines do that, each after the same fault as in the run. */
function withWitness(
  lines: readonly LineRecord[],
  { write, read }: WitnessOperations,
): readonly LineRecord[] {
  if (write === undefined || lines.some(({ action }) => writes(action, write.key))) return lines;
  return [write, read].reduce((all, operation, turn) => {
    const action = witnessActions[turn];
    if (operation === undefined || action === undefined) return all;
    const isEarlier = ({ fromNs, begun, ended, action: other }: LineRecord): boolean =>
      (fromNs <= operation.startNs && begun.length + ended.length > 0) || writes(other, witnessKey);
    const at = all.findLastIndex(isEarlier);
    const { scenario = 0, leader, fromNs = 0 } = all[at] ?? {};
    return all.toSpliced(at + 1, 0, { action, scenario, leader, fromNs, toNs: fromNs, begun: [], ended: [] });
  }, lines);
}
