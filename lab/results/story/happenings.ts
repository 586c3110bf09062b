/** Changes between the answers: elections, and the faults of nodes and links. */
import type { Moment } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Period } from '../../check/facts/periods.ts';
import { groups } from '../../check/facts/majorities.ts';
import * as wording from './step-words.ts';
import type { StepMark, Printout } from './story.ts';
import { cutsIn } from './watched-cluster.ts';

export interface Happening {
  readonly atNs: number;
  readonly words: (moment: Moment) => wording.StepWords;
  readonly mark?: StepMark;
  /** In the place of the lines that its node printed at this time. */
  readonly printed?: Printout;
  /** The lab waited for it in vain until the end. */
  readonly isLast?: boolean;
}

export interface Election extends Happening {
  readonly node: NodeId;
  readonly term: number;
}

/** In the order of time. If no trace shows an election, the first status of its leader does. */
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
    const words = (moment: Moment) => wording.election(node, term, others, stillLeading(moment, term));
    found.set(`${node} ${term}`, { node, term, atNs, words });
  }
  for (const { node, status, answeredNs: atNs } of polls) {
    const { role, term } = status;
    if (role !== 'leader' || found.has(`${node} ${term}`)) continue;
    const words = (moment: Moment) => wording.leadership(node, term, stillLeading(moment, term));
    found.set(`${node} ${term}`, { node, term, atNs, words });
  }
  return [...found.values()].toSorted((a, b) => a.atNs - b.atNs);
}

function stillLeading({ nodes }: Moment, term: number): readonly NodeId[] {
  return nodes
    .filter((node) => node.state === 'up' && node.role === 'leader' && node.term < term)
    .map(({ id }) => id);
}

export interface Disruption extends Happening {
  readonly change: wording.LifeChange | 'cut' | 'healed';
  readonly nodes: readonly NodeId[];
}

/** A change of several nodes within this time is one step. */
const togetherNs = 3e8;

/** In the order of time. */
export function disruptionsIn({ periods, history }: Facts): readonly Disruption[] {
  const ended = new Set(history.flatMap((event) => (event.f === 'exit' ? [event.index] : [])));
  const found: Disruption[] = [];
  const nodesChange = (change: wording.LifeChange, nodes: ReadonlySet<NodeId>, atNs: number): void => {
    if (nodes.size === 0) return;
    const last = found.at(-1);
    const isSame = last?.change === change && atNs - last.atNs < togetherNs;
    const all = [...new Set([...(isSame ? last.nodes : []), ...nodes])].toSorted();
    if (isSame) found.pop();
    found.push({ change, nodes: all, atNs, words: () => wording.nodeChange(change, all) });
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
      found.push({ change, nodes, atNs, words: () => wording.linkChange(groupsIn(now, cuts), cuts) });
    }
    const isByItself = ended.has(before.endIndex);
    nodesChange(isByItself ? 'ended' : 'killed', now.down.difference(before.down), atNs);
    nodesChange('started', before.down.difference(now.down).intersection(now.up), atNs);
    nodesChange('paused', now.paused.difference(before.paused), atNs);
    nodesChange('resumed', before.paused.difference(now.paused).intersection(now.up), atNs);
  });
  return found;
}

type Cuts = ReturnType<typeof cutsIn>;

function keyOf(cuts: Cuts): string {
  return cuts
    .map(({ from, to }) => `${from} ${to}`)
    .toSorted()
    .join();
}

/** Groups of running nodes that can talk with each other, the smallest group first. */
function groupsIn({ up }: Period, cuts: Cuts): readonly (readonly NodeId[])[] {
  const apart = (a: NodeId, b: NodeId): boolean =>
    cuts.some(({ from, to }) => (from === a && to === b) || (from === b && to === a));
  return groups([...up].toSorted(), apart).toSorted((a, b) => a.length - b.length);
}
