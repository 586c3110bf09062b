/** Finds the events that help to explain a failure: elections, node faults and network faults. */
import type { Moment } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Period } from '../../check/facts/periods.ts';
import { groups } from '../../check/facts/majorities.ts';
import * as wording from './step-text.ts';
import type { StepMark, Printout } from './story.ts';
import { cutsIn } from './watched-cluster.ts';
import { affectsDisks, type KindWith } from '../../formats/plan/plan.ts';

/** An event that can become a step in the explanation of a failure. */
export interface StoryEvent {
  readonly atNs: number;
  readonly describe: (moment: Moment) => wording.StepText;
  readonly mark?: StepMark;
  /** Set if the step is a fault or an install without which the failure makes no sense. */
  readonly isDecisive?: boolean;
  /** Set if the step is a node's status. */
  readonly reporter?: NodeId;
  /** Set if the step is the response to a client. */
  readonly operation?: Operation;
  /** The lines to show with this step. By default, the step shows what its node printed at this time. */
  readonly printed?: Printout;
  /** Whether this is the final step of a liveness failure, at which the lab stopped waiting for progress. */
  readonly isLast?: boolean;
  /** Set if the step shows that a node exited or failed to start. */
  readonly lost?: { readonly node: NodeId; readonly isAtStart: boolean };
}

export interface Election extends StoryEvent {
  readonly node: NodeId;
  readonly term: number;
}

/**
 * Returns the elections in chronological order. If an election is in no node's trace, it is dated to the
 * first status in which the winner reports being leader.
 */
export function electionsIn({ polls }: Facts, traces: Traces): readonly Election[] {
  const lines = [...traces].flatMap(([node, trace]) =>
    trace
      .filter(({ line }) => line.raft === 'vote' || line.raft === 'leader')
      .map((event) => ({ node, ...event })),
  );
  const votes = Map.groupBy(
    lines.filter(({ line }) => line.raft === 'vote'),
    ({ line }) => (line.raft === 'vote' ? line.term : 0),
  );
  const found = new Map<string, Election>();
  for (const { node, line, timeNs: atNs } of lines) {
    if (line.raft !== 'leader') continue;
    const { term } = line;
    const voters = (votes.get(term) ?? [])
      .filter((vote) => vote.line.raft === 'vote' && vote.line.vote === node && vote.timeNs <= atNs)
      .map((vote) => vote.node);
    const others = [...new Set(voters)].filter((voter) => voter !== node).toSorted();
    const describe = (moment: Moment) => wording.election(node, term, others, stillLeading(moment, term));
    found.set(`${node} ${term}`, { node, term, atNs, describe });
  }
  for (const { node, status, answeredNs: atNs } of polls) {
    const { role, term } = status;
    if (role !== 'leader' || found.has(`${node} ${term}`)) continue;
    const describe = (moment: Moment) => wording.leadership(node, term, stillLeading(moment, term));
    found.set(`${node} ${term}`, { node, term, atNs, describe });
  }
  return [...found.values()].toSorted((a, b) => a.atNs - b.atNs);
}

function stillLeading({ nodes }: Moment, term: number): readonly NodeId[] {
  return nodes
    .filter((node) => node.state === 'up' && node.role === 'leader' && node.term < term)
    .map(({ id }) => id);
}

export interface Disruption extends StoryEvent {
  readonly change: wording.NodeStateChange | 'cut' | 'healed';
  readonly nodes: readonly NodeId[];
}

/**
 * If several nodes are killed, started, paused or resumed within this time, they are described in a single
 * step.
 */
const togetherNs = 3e8;

/**
 * Returns the partitions, crashes and pauses, and the healing of each, in chronological order.
 * @param shown the other events of the explanation. Faults on both sides of one remain separate steps.
 */
export function disruptionsIn(
  { periods, history, hasAdapter }: Facts,
  shown: readonly StoryEvent[],
): readonly Disruption[] {
  const ended = new Set(
    history.flatMap((event) => {
      // The exit of a damaged node takes effect with the `life` event that follows.
      if (event.f === 'stays-down') return [event.index + 1];
      return event.f === 'exit' || event.f === 'start-failed' ? [event.index] : [];
    }),
  );
  const barriers = shown.flatMap(({ atNs, operation }) => [atNs, operation?.startNs ?? atNs]);
  const found: Disruption[] = [];
  const nodesChange = (change: wording.NodeStateChange, nodes: ReadonlySet<NodeId>, atNs: number): void => {
    if (nodes.size === 0) return;
    const last = found.at(-1);
    const isSame =
      last?.change === change &&
      atNs - last.atNs < togetherNs &&
      !barriers.some((timeNs) => last.atNs < timeNs && timeNs <= atNs);
    const all = [...new Set([...(isSame ? last.nodes : []), ...nodes])].toSorted();
    if (isSame) found.pop();
    found.push({ change, nodes: all, atNs, describe: () => wording.nodeChange(change, all) });
  };
  periods.forEach((now, at) => {
    const before = periods[at - 1];
    if (before === undefined || now.phase === undefined || now.phase === 'start' || now.phase === 'stop')
      return;
    const { fromNs: atNs } = now;
    const cuts = cutsIn(now);
    const cutsBefore = cutsIn(before);
    if (keyOf(cuts) !== keyOf(cutsBefore)) {
      const change = cuts.length > 0 ? 'cut' : 'healed';
      const nodes = [...new Set(cuts.flatMap(({ from, to }) => [from, to]))];
      const describe = (): wording.StepText =>
        wording.linkChange(groupsOf(hasAdapter === true ? membersIn(now) : [...now.up], cuts), cuts);
      found.push({ change, nodes, atNs, describe });
    }
    for (const node of now.down.difference(before.down))
      nodesChange(ended.has(before.endIndex) ? 'ended' : crashOf(node, now), new Set([node]), atNs);
    nodesChange('started', before.down.difference(now.down).intersection(now.up), atNs);
    nodesChange('paused', now.paused.difference(before.paused), atNs);
    nodesChange('resumed', before.paused.difference(now.paused).intersection(now.up), atNs);
  });
  return found;
}

/** Returns how the lab has just brought a node down. The history records a power cut and a kill alike. */
function crashOf(node: NodeId, { faults }: Period): wording.NodeStateChange {
  const own = [...faults.values()].filter(({ nodes }) => nodes.includes(node));
  if (own.some(({ fault, stage }) => fault.kind === 'power-cut' && stage === 'begins')) return 'lost-power';
  return own.some(({ fault }) => fault.kind === 'failing-disk') ? 'killed-with-failed-disk' : 'killed';
}

export interface DiskFault extends Disruption {
  readonly untilNs: number;
}

/** A power cut is shown as a crash instead. */
const diskChanges: Readonly<Record<KindWith<{ affects: 'disks' }>, wording.NodeStateChange | undefined>> = {
  'power-cut': undefined,
  'stalled-disk': 'disk-stalled',
  'failing-disk': 'disk-failed',
};

/** Returns the disk stalls and disk failures, in chronological order. */
export function diskFaultsIn({ history }: Facts): readonly DiskFault[] {
  const events = history.filter((event) => event.process === 'nemesis');
  return events.flatMap(({ time: atNs, index, value: { step, stage, fault, nodes } }) => {
    if (stage !== 'in-force' || !affectsDisks(fault)) return [];
    const change = diskChanges[fault.kind];
    if (change === undefined) return [];
    const over = events.find(
      (end) => end.index > index && end.value.step === step && end.value.stage === 'over',
    );
    const describe = (): wording.StepText => wording.nodeChange(change, nodes.toSorted());
    return { change, nodes, atNs, untilNs: over?.time ?? Infinity, describe };
  });
}

export function isCrash({ change }: Disruption): boolean {
  return wording.crashes.some((crash) => crash === change);
}

type Cuts = ReturnType<typeof cutsIn>;

function keyOf(cuts: Cuts): string {
  return cuts
    .map(({ from, to }) => `${from} ${to}`)
    .toSorted()
    .join();
}

/** An adapter stops a removed node, which the history still shows as running. */
function membersIn({ possible }: Period): NodeId[] {
  return [...new Set(possible.flatMap(({ voters, learners }) => [...voters, ...learners]))];
}

/** Returns the groups of nodes that can reach each other, smallest group first. */
function groupsOf(nodes: readonly NodeId[], cuts: Cuts): readonly (readonly NodeId[])[] {
  const apart = (a: NodeId, b: NodeId): boolean =>
    cuts.some(({ from, to }) => (from === a && to === b) || (from === b && to === a));
  return groups(nodes.toSorted(), apart).toSorted((a, b) => a.length - b.length);
}
