/**
 * Converts a run to the plain data that the timeline renders. Times are in microseconds. Operations are
 * stored as one array per field, instead of one object per operation.
 */
import { titleOf } from '../../formats/plan/scenario/planned-scenario.ts';
import { termHue } from '../../explain/diagram/colours.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { describeEvent, describeFault, nameFault } from '../../formats/plan/describe-fault.ts';
import { attemptsOf, callOf, nodeOf } from '../../check/describe-operation.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Poll } from '../../check/facts/polls.ts';
import type { PropertyResult } from '../../check/property.ts';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { faultHues, faultRowOf } from './fault-rows.ts';
import { nodeBands } from './node-bands.ts';
import { outcomeWords } from './scenario-table.ts';

export type TimelineData = ReturnType<typeof timelineData>;

export const kinds = ['read', 'write', 'cas'] as const;
const outcomes = ['ok', 'fail', 'info'] as const;

export function timelineData(facts: Facts, properties: readonly PropertyResult[]) {
  const { plan, operations, phases, lags, polls, pollsByNode, endNs } = facts;
  const bands = nodeBands(facts);
  const lanes = processLanes(operations, endNs);
  const faults = faultBars(facts);
  return {
    endUs: microseconds(endNs),
    nodes: plan.nodes,
    keys: keysOf(operations),
    phases: [...phases].map(
      ([phase, { fromNs, toNs }]) => [phase, microseconds(fromNs), microseconds(toNs)] as const,
    ),
    faults,
    /** The name and the hue of each row that has a fault. */
    faultRows: Object.entries(faultHues).filter(([name]) => faults.some(({ row }) => row === name)),
    scenarios: scenarioBars(facts),
    /** For each node in `nodes`, the time intervals in which its role and term were constant. */
    bands: plan.nodes.map((node) =>
      (bands.get(node) ?? []).map(
        ({ state, term, fromNs, toNs }) => [state, term, microseconds(fromNs), microseconds(toNs)] as const,
      ),
    ),
    /** The intervals in which the test runner's event loop was stalled. */
    lags: lags.map(({ fromNs, toNs }) => [microseconds(fromNs), microseconds(toNs)] as const),
    lanes: Math.max(0, ...lanes.values().map((lane) => lane + 1)),
    operations: columnsOf(facts, lanes),
    /**
     * The history events that the evidence cites, each as a line number and a time. Client operations are
     * left out.
     */
    marks: marksOf(facts, properties),
    /** Each node's responses to `GET /status`. */
    statuses: plan.nodes.map((node) => (pollsByNode.get(node) ?? []).map(statusRow)),
    /** The hue of each term, so that the timeline uses the same colours as the diagrams. */
    hues: Object.fromEntries(
      [...polls, ...facts.partialPolls].map(({ status: { term = 0 } }) => [term, termHue(term)]),
    ),
  };
}

/**
 * Converts a status response to a row of the table below the timeline. The field names are the column
 * headings.
 */
function statusRow({ answeredNs, status }: Poll) {
  const { voters = [], learners = [] } = status;
  const learning = learners.length === 0 ? '' : ` (${learners.toSorted().join(' ')})`;
  return {
    us: microseconds(answeredNs),
    term: status.term,
    leader: status.leader,
    commit: status.commitIndex ?? null,
    applied: status.appliedIndex ?? null,
    last: status.lastLogIndex ?? null,
    snapshot: status.snapshotIndex ?? null,
    /** The voters, with any learners in parentheses: `n1 n2 n3` or `n1 n2 n3 (n4)`. */
    voters: voters.length === 0 ? null : `${voters.toSorted().join(' ')}${learning}`,
  };
}

function microseconds(ns: number): number {
  return Math.round(ns / 1_000);
}

function keysOf(operations: readonly Operation[]): string[] {
  return [...new Set(operations.map(({ key }) => key))].toSorted();
}

/**
 * Assigns each interval to the first row in which it overlaps no other interval, and returns the row numbers.
 * The intervals must be sorted by start time.
 */
export function packRows(intervals: readonly { readonly from: number; readonly to: number }[]): number[] {
  const freeFrom: number[] = [];
  return intervals.map(({ from, to }) => {
    const free = freeFrom.findIndex((until) => until <= from);
    const row = free === -1 ? freeFrom.length : free;
    freeFrom[row] = to;
    return row;
  });
}

/**
 * Assigns a row (lane) of the timeline to each client process. A client gets a new process number after every
 * unknown outcome, so a new process reuses the lane of a finished one.
 */
function processLanes(operations: readonly Operation[], endNs: number): Map<number, number> {
  const spans = new Map<number, { from: number; to: number }>();
  for (const { process, startNs, endNs: end } of operations) {
    const to = Math.min(end, endNs);
    const span = spans.get(process);
    if (span === undefined) spans.set(process, { from: startNs, to });
    else span.to = to;
  }
  const processes = [...spans].toSorted(([, a], [, b]) => a.from - b.from);
  const rows = packRows(processes.map(([, span]) => span));
  return new Map(processes.map(([process], at) => [process, rows[at] ?? 0]));
}

/**
 * Returns the operations as one array per field. `f` and `outcome` are stored as indexes into `kinds` and
 * `outcomes`.
 */
function columnsOf({ plan, operations, endNs }: Facts, lanes: ReadonlyMap<number, number>) {
  const keys = new Map(keysOf(operations).map((key, at) => [key, at]));
  const column = <T>(of: (operation: Operation) => T): T[] => operations.map(of);
  return {
    lane: column(({ process }) => lanes.get(process) ?? 0),
    process: column(({ process }) => process),
    f: column(({ f }) => kinds.indexOf(f === 'append' ? 'write' : f)),
    key: column(({ key }) => keys.get(key) ?? 0),
    node: column((operation) => Math.max(0, plan.nodes.indexOf(nodeOf(operation)))),
    from: column(({ startNs }) => microseconds(startNs)),
    length: column(
      (operation) => microseconds(Math.min(operation.endNs, endNs)) - microseconds(operation.startNs),
    ),
    outcome: column(({ outcome }) => outcomes.indexOf(outcome)),
    call: column(callOf),
    error: column((operation) =>
      [operation.completion?.error ?? [], attemptsOf(operation) ?? []].flat().join('; '),
    ),
    /**
     * The line numbers of the invocation and the completion in the history. `endLine` is -1 if the operation
     * never completed.
     */
    line: column(({ invoke }) => invoke.index),
    endLine: column(({ completion }) => completion?.index ?? -1),
  };
}

function faultBars({ steps }: Facts) {
  const bars = steps.filter(({ last }) => last.value.stage !== 'skipped');
  return bars.map(({ step, fault, nodes, times: [begins, active, ends, over], last }) => ({
    step,
    /** The short label, used if the bar is too narrow for `label`. */
    name: nameFault(fault),
    label: `${describeFault(fault, nodes)}${last.value.trigger ? `, when ${describeEvent(last.value.trigger)}` : ''}${last.value.stage === 'failed' ? ' (failed)' : ''}`,
    /**
     * Four times: the start of the fault's injection, the end of injection, the start of healing, and the end
     * of healing.
     */
    times: [microseconds(begins), microseconds(active), microseconds(ends), microseconds(over)] as const,
    row: faultRowOf(fault),
  }));
}

function scenarioBars(facts: Facts) {
  const { history, plan, phases, endNs } = facts;
  const progress = Map.groupBy(
    history.filter((event) => event.f === 'scenario'),
    ({ value }) => value.name,
  );
  return scenarioOutcomes(facts)
    .flatMap(({ name, outcome }) => {
      const [first, last] = [progress.get(name)?.[0], progress.get(name)?.at(-1)];
      const planned = plan.scenarios?.find((scenario) => scenario.name === name);
      if (first === undefined || last === undefined || planned === undefined || outcome === 'skipped')
        return [];
      const isCut = outcome === 'unfinished';
      return {
        name,
        title: titleOf(planned),
        isReached: outcome === 'reached',
        outcome: isCut ? 'not finished' : outcomeWords[outcome],
        from: microseconds(first.time),
        to: microseconds(isCut ? (phases.get('faults')?.toNs ?? endNs) : last.time),
      };
    })
    .toSorted((a, b) => a.from - b.from);
}

function marksOf({ history }: Facts, properties: readonly PropertyResult[]): [line: number, us: number][] {
  const lines = new Set(properties.flatMap(({ evidence }) => evidence.flatMap(({ events }) => events)));
  return [...lines].flatMap((line): [number, number][] => {
    const event = history[line];
    return event === undefined || typeof event.process === 'number' ? [] : [[line, microseconds(event.time)]];
  });
}
