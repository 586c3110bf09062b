/**
 * Chooses the faults to tell around the events that a failure cites: those of the same nodes, at the same time. They
 * explain the failure, and prove nothing.
 */
import type { Facts } from '../../check/facts/facts.ts';
import type { Span } from '../../check/facts/periods.ts';
import { raftRules } from '../../check/rules/rules.ts';
import { possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { hasWritten } from '../../formats/history/operations.ts';
import { isShrunkPlan } from '../../formats/plan/scenario/shrunk.ts';
import { faultsIn, type InjectedFault } from './faults.ts';
import type { LocatedViolation } from './locate-violation.ts';
import type { StoryEvent } from './story-events.ts';

export class ContextScope implements Span {
  /**
   * The start of the evidence. A stall begins with the last acknowledged write, or with the end of the last fault if
   * that is earlier.
   */
  readonly fromNs: number;
  readonly toNs: number;
  /** The same, or the last crash of a node that exits, or that loses state in a restart. A shrunk run is shown whole. */
  readonly contextFromNs: number;
  readonly #isShrunk: boolean;
  readonly #nodes: ReadonlySet<NodeId>;
  /** The last crash of each node whose state is evidence, because that state was recovered from its disk. */
  readonly #crashes: readonly { readonly node: NodeId; readonly atNs: number }[];

  constructor(evidence: readonly StoryEvent[], violation: LocatedViolation | undefined, facts: Facts) {
    const isAboutRestart =
      violation !== undefined &&
      (violation.details?.line?.raft === 'start' || raftRules[violation.rule].needsRestart === true);
    const crashOf = (node: NodeId | undefined, beforeNs: number) => {
      const atNs = node === undefined ? undefined : lastCrashNs(node, beforeNs, facts);
      return node === undefined || atNs === undefined ? [] : [{ node, atNs }];
    };
    const restarts = evidence.flatMap(({ atNs, exited, mark }) =>
      mark === 'violation' && !isAboutRestart ? [] : crashOf(exited, atNs),
    );
    this.#crashes = [...restarts, ...evidence.flatMap(({ atNs, reporter }) => crashOf(reporter, atNs))];
    this.fromNs = Math.min(...evidence.map((event) => startOf(event, facts)));
    this.toNs = Math.max(...evidence.map(({ atNs }) => atNs));
    this.#isShrunk = isShrunkPlan(facts.plan);
    this.contextFromNs = this.#isShrunk ? 0 : Math.min(this.fromNs, ...restarts.map(({ atNs }) => atNs));
    this.#nodes = new Set(evidence.flatMap((event) => nodesOf(event, facts)));
  }

  /** Whether something that happened to these nodes must be told. No nodes stands for the whole cluster. */
  has(nodes: readonly NodeId[], span: Span): boolean {
    const isConcerned = nodes.length === 0 || nodes.some((node) => this.#nodes.has(node));
    return isConcerned && span.fromNs <= this.toNs && span.toNs >= this.fromNs;
  }

  hasFault(fault: InjectedFault): boolean {
    const { kind, nodes, peers = [], fromNs, toNs } = fault;
    if (kind === 'rest') return false;
    // The failure needs every fault that shrinking has left, even a burst, which only changes the clients' load.
    if (this.#isShrunk || kind === 'burst') return this.#isShrunk;
    return (
      this.has([...nodes, ...peers], fault) ||
      this.#crashes.some(({ node, atNs }) => nodes.includes(node) && fromNs <= atNs && atNs <= toNs)
    );
  }
}

function startOf({ atNs, span, isLast }: StoryEvent, facts: Facts): number {
  if (isLast !== true) return span?.fromNs ?? atNs;
  const write = facts.operations.findLast(({ completion, endNs }) => endNs < atNs && hasWritten(completion));
  const ends = faultsIn(facts, [])
    .filter(({ kind, fromNs }) => fromNs < atNs && kind !== 'rest' && kind !== 'burst')
    .map(({ toNs }) => toNs);
  return Math.min(write?.startNs ?? 0, ends.length === 0 ? Infinity : Math.max(...ends));
}

/** A request also concerns the voters of its time, which had to store or confirm it. */
function nodesOf({ atNs, nodes = [], operation }: StoryEvent, { plan, periods }: Facts): readonly NodeId[] {
  if (nodes.length === 0) return plan.nodes;
  if (operation === undefined) return nodes;
  return [...nodes, ...possibleVoters(periods.findLast(({ fromNs }) => fromNs <= atNs)?.possible ?? [])];
}

function lastCrashNs(node: NodeId, beforeNs: number, { periods }: Facts): number | undefined {
  return periods.findLast(
    ({ fromNs, down }, at) => fromNs < beforeNs && down.has(node) && periods[at - 1]?.down.has(node) !== true,
  )?.fromNs;
}
