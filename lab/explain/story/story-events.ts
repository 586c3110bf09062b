/** The events from which a story is made, and the elections among them. */
import type { Moment } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Span } from '../../check/facts/periods.ts';
import * as wording from './step-text.ts';
import type { StepMark, Printout } from './story.ts';

/** An event that can become a step in the explanation of a failure. */
export interface StoryEvent {
  readonly atNs: number;
  /** The time of the cluster's state that the step shows. By default, `atNs`. */
  readonly momentNs?: number;
  readonly describe: (moment: Moment) => wording.StepText;
  readonly mark?: StepMark;
  readonly isInstall?: true;
  readonly isFault?: true;
  readonly isEvidence?: true;
  readonly isKey?: boolean;
  /** The nodes that the event is about. By default, it concerns the whole cluster. */
  readonly nodes?: readonly NodeId[];
  /** The node whose output belongs to the step, unless the step's text names another. */
  readonly actor?: NodeId;
  /** Set if the event lasted, as a request or a fault does. */
  readonly span?: Span;
  /** Set if the step is the state that a node reports. */
  readonly reporter?: NodeId;
  /** Set if the step is the response to a client. */
  readonly operation?: Operation;
  /** The lines to show with this step. By default, the step shows what its node printed at this time. */
  readonly printed?: Printout;
  /** Whether this is the final step of a liveness failure, at which the lab stopped waiting for progress. */
  readonly isLast?: boolean;
  /** The node whose process ended with this event, or failed to start. */
  readonly exited?: NodeId | undefined;
}

export interface Election extends StoryEvent {
  readonly nodes: readonly [NodeId];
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
    found.set(`${node} ${term}`, { nodes: [node], actor: node, term, atNs, describe });
  }
  for (const { node, status, answeredNs: atNs } of polls) {
    const { role, term } = status;
    if (role !== 'leader' || found.has(`${node} ${term}`)) continue;
    const describe = (moment: Moment) => wording.leadership(node, term, stillLeading(moment, term));
    found.set(`${node} ${term}`, { nodes: [node], actor: node, term, atNs, describe });
  }
  return [...found.values()].toSorted((a, b) => a.atNs - b.atNs);
}

function stillLeading({ nodes }: Moment, term: number): readonly NodeId[] {
  return nodes
    .filter((node) => node.state === 'up' && node.role === 'leader' && node.term < term)
    .map(({ id }) => id);
}
