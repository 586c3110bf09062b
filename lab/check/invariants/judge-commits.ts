/** Decides whether a node acknowledged, committed or applied an entry against the rules (Raft §5.3, §5.4). */
import type { NodeId } from '../../formats/history/history.ts';
import { listed } from '../words.ts';
import { inWords, type Ruling, type KnownPosition } from './breach.ts';
import { lackingQuorum, type VoterConfig } from './quorums.ts';
import type { TermLog } from './term-log.ts';

/** An entry that a node called committed in a term. */
export interface CommittedEntry {
  readonly node: NodeId;
  readonly index: number;
  readonly entryTerm: number | undefined;
  readonly term: number;
}

/** @param leader with the part of its log that is known */
export function judgeLeadersLog(
  leader: { readonly term: number; readonly log: Pick<TermLog, 'base' | 'termAt'> },
  { node, index, entryTerm, term }: CommittedEntry,
): Ruling {
  const { log } = leader;
  if (term >= leader.term || entryTerm === undefined || index <= log.base.index) return undefined;
  if (log.termAt(index) === entryTerm) return undefined;
  const entry = inWords({ index, term: entryTerm });
  const says = `led term ${leader.term} without ${entry}, which ${node} had committed in term ${term}`;
  return { rule: 'leader-completeness', says };
}

/** @param last the end of the log on the node's disk */
export function judgeAcknowledgement(index: number, last: KnownPosition): Ruling {
  if (index <= last.index) return undefined;
  const says = `acknowledged entry ${index} when its log ended with ${inWords(last)}`;
  return { rule: 'durable-before-said', says };
}

/** A leader has committed an entry by counting; an entry without a term is of an earlier one. */
export function judgeCommitOfTerm(term: number, entry: KnownPosition): Ruling {
  if (entry.term === term) return undefined;
  const says = `committed ${inWords(entry)} as the leader of term ${term}, before any entry of that term`;
  return { rule: 'commits-own-term', says };
}

/**
 * @param votings the entry was counted by one of these; without any, nothing is judged
 * @param has whether a voter has the entry; `how` tells how that is known
 */
export function judgeCommit(
  entry: KnownPosition,
  votings: readonly VoterConfig[],
  has: (voter: NodeId) => boolean,
  how: string,
): Ruling {
  const lacking = lackingQuorum(votings, has);
  if (lacking === undefined) return undefined;
  const { those, voters } = lacking;
  const holders = those.length === 0 ? 'no voter' : `only ${listed(those)}`;
  return {
    rule: 'committed-on-quorum',
    says: `committed ${inWords(entry)}, which ${holders} ${how}; the voters were ${voters}`,
  };
}

interface Applying {
  readonly index: number;
  readonly commit: number;
  /** The entry that the node applied before; undefined if that is unknown. */
  readonly applied: number | undefined;
  /** Whether a snapshot may have taken the place of entries between the two. */
  readonly mayLeaveGap: boolean;
}

export function judgeApplying({ index, commit, applied, mayLeaveGap }: Applying): Ruling {
  const rule = 'applied-in-order';
  if (applied !== undefined && index <= applied)
    return { rule, says: `applied entry ${applied}, and then ${index} again` };
  if (applied !== undefined && index > applied + 1 && !mayLeaveGap)
    return { rule, says: `applied entry ${applied}, and then ${index}` };
  if (index <= commit) return undefined;
  return { rule, says: `applied entry ${index} when entries up to ${commit} were committed` };
}
