/**
 * Rules that hold across the cluster (Raft, figure 3), checked after every step of every node. A step costs
 * only as much as it changed: log matching, for example, is kept by induction, as an index and a term name
 * one entry, and one entry before it.
 */
import type { Configuration } from '@raft-lab/node/core/configuration.ts';
import { isJoint, isVoter, votersOnly } from '@raft-lab/node/core/configuration.ts';
import type { Entry, HardState, Payload } from '@raft-lab/node/core/entry.ts';
import type { LogIndex, Term } from '@raft-lab/node/core/ids.ts';
import type { Outgoing } from '@raft-lab/node/core/messages.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Counts } from '../counters.ts';
import type { ReportLaw } from './law-violation.ts';
import { judgeNewVoters } from '../../check/invariants/judge-changes.ts';
import { judgeAcknowledgement, judgeCommit, judgeLeadersLog } from '../../check/invariants/judge-commits.ts';
import { judgeElection, judgeLeader, judgeSecondVote } from '../../check/invariants/judge-elections.ts';
import { KnownEntries, type LoggedEntry } from '../../check/invariants/known-entries.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';
import type { ShadowLog } from './shadow-log.ts';
import type { SimDisk } from '../world/sim-disk.ts';

interface AppendedEntry extends LoggedEntry {
  readonly entry: Entry;
}

/** An entry, and the first node that knew it to be committed, in its term then. */
interface CommittedEntry {
  readonly node: NodeId;
  readonly term: number;
  readonly entry: Entry;
}

/** A node that leads, with its log. */
export interface Leader {
  readonly node: NodeId;
  readonly term: number;
  readonly log: ShadowLog;
}

interface LoggedConfiguration {
  readonly configuration: Configuration;
  readonly index: number;
  readonly term: number;
}

/** The part of a disk that the laws look at. */
export type LawfulDisk = Pick<SimDisk, 'hardState' | 'lastIndex' | 'holds' | 'wipes'>;

/** A vote that a node told of. */
interface Vote {
  readonly voter: NodeId;
  readonly candidate: NodeId;
  /** How often its disk had been wiped: an empty one has promised nothing. */
  readonly wipes: number;
}

export class Laws {
  readonly #leaders = new Map<number, NodeId>();
  readonly #votes = new Map<Term, Vote[]>();
  readonly #entries = new KnownEntries<AppendedEntry>((one, other) =>
    isSame(one.entry.payload, other.entry.payload),
  );
  readonly #committed = new Map<number, CommittedEntry>();
  readonly #hashes = new Map<number, { readonly hash: string; readonly node: NodeId }>();
  readonly #counts: Counts;
  readonly #report: ReportLaw;
  readonly #diskOf: (node: NodeId) => LawfulDisk;
  /** The highest index that any node has known to be committed. */
  #highest = 0;
  readonly #first: LoggedConfiguration;
  /** The committed configurations after the first one, in order. */
  readonly #configurations: LoggedConfiguration[] = [];
  /** The configuration that the node of the present step had in force when the step began. */
  #inForce: LoggedConfiguration;

  /** @param voters the first configuration. */
  constructor(
    counts: Counts,
    voters: readonly NodeId[],
    diskOf: (node: NodeId) => LawfulDisk,
    report: ReportLaw,
  ) {
    this.#counts = counts;
    this.#report = report;
    this.#diskOf = diskOf;
    this.#first = { configuration: votersOnly(voters), index: 0, term: 0 };
    this.#inForce = this.#first;
  }

  /** The committed configuration at an index; the first one if there is none. */
  configurationAt(index: LogIndex): Configuration {
    const found = this.#configurations.findLast((one) => one.index === index) ?? this.#first;
    return found.configuration;
  }

  get #latest(): LoggedConfiguration {
    return this.#configurations.at(-1) ?? this.#first;
  }

  /** Entries came into a node's log, after the one whose term is given. */
  appended(node: NodeId, entries: readonly Entry[], termBefore: number): void {
    let follows = termBefore;
    for (const entry of entries) {
      const { index, term, payload } = entry;
      const other = this.#entries.take({ node, entry, follows });
      if (other !== undefined) {
        this.#report(node, {
          rule: 'log-matching',
          says: `has an entry ${index} of term ${term} after one of term ${follows}, and ${other.node} has ${isSame(other.entry.payload, payload) ? 'the same' : 'another'} there after one of term ${other.follows}`,
        });
      }
      follows = term;
    }
  }

  /** A node begins a life with the state on its disk. */
  begins(node: NodeId, { term, votedFor }: HardState): void {
    const { wipes } = this.#diskOf(node);
    const earlierVote = this.#votes.get(term)?.find((vote) => vote.voter === node && vote.wipes === wipes);
    this.#report(node, judgeSecondVote(term, votedFor, earlierVote?.candidate, true));
  }

  /** A node leads. `log` and `configuration` are those that it had when it was elected. */
  leads(node: NodeId, term: number, log: ShadowLog, configuration: VoterConfig): void {
    const leader = this.#leaders.get(term);
    if (leader !== undefined) {
      this.#report(node, judgeLeader(term, node, leader));
      return;
    }
    this.#leaders.set(term, node);
    this.#counts.elections += 1;
    const { hardState } = this.#diskOf(node);
    const votes = this.#votes.get(term);
    const voted = (voter: NodeId): boolean =>
      voter === node
        ? hardState.term === term && hardState.votedFor === node
        : votes?.some((vote) => vote.voter === voter && vote.candidate === node) === true;
    this.#report(node, judgeElection(term, [configuration], voted));
    this.#holdsCommitted({ node, term, log });
  }

  /**
   * A node that has applied everything up to `applied` is about to apply the next committed entries. It
   * counted them by the configuration that it has applied. That may be one behind the latest, since a new
   * leader may not know yet that the latest is committed; any quorum of the one meets any of the other. It is
   * never two behind: a node that appends a configuration knows that the one before is committed.
   */
  stepBegins(applied: LogIndex): void {
    this.#inForce = this.#latest;
    if (applied < this.#inForce.index) this.#inForce = this.#configurations.at(-2) ?? this.#first;
  }

  /**
   * A node in `term` knows `entry` to be committed.
   * @param leaders the nodes that lead now
   */
  committed(node: NodeId, term: number, entry: Entry, leaders: () => Iterable<Leader>): void {
    const { index, payload } = entry;
    const earlier = this.#committed.get(index);
    if (earlier !== undefined) {
      const isSameTerm = earlier.entry.term === entry.term;
      if (isSameTerm && isSame(earlier.entry.payload, payload)) return;
      this.#report(node, {
        rule: 'committed-never-changes',
        says: `applies an entry of term ${entry.term} at ${index}, where ${earlier.node} has applied ${isSameTerm ? 'another' : 'one'} of term ${earlier.entry.term}`,
      });
      return;
    }
    const holds = (voter: NodeId): boolean => this.#diskOf(voter).holds(entry);
    const votings = [this.#latest.configuration, this.#inForce.configuration];
    this.#report(node, judgeCommit(entry, votings, holds, 'had on disk'));
    this.#committed.set(index, { node, term, entry });
    this.#highest = Math.max(this.#highest, index);
    if (payload.kind === 'configuration')
      this.#configured(node, { configuration: payload.configuration, index, term: entry.term });
    for (const leader of leaders()) this.#holdsCommitted(leader);
  }

  /** A node has applied everything up to `index`. */
  applied(node: NodeId, index: number, hash: string): void {
    const earlier = this.#hashes.get(index);
    if (earlier === undefined) this.#hashes.set(index, { hash, node });
    else if (earlier.hash !== hash) {
      this.#report(node, {
        rule: 'equal-applied-hash',
        says: `has the state ${hash} after applying ${index}, ${earlier.node} had ${earlier.hash}`,
      });
    }
  }

  /** A message says nothing of its sender's disk that is not true when it leaves. */
  said(node: NodeId, { to, message }: Outgoing): void {
    const { hardState, lastIndex } = this.#diskOf(node);
    const claims =
      message.kind === 'vote'
        ? message.granted && !message.pre
        : message.kind === 'vote-request' && !message.pre;
    if (claims) {
      // A candidate asks for votes when its own is on disk.
      const candidate = message.kind === 'vote' ? to : node;
      this.#votesOnce(node, message.term, candidate);
      if (hardState.term > message.term) return;
      if (hardState.term === message.term && hardState.votedFor === candidate) return;
      this.#report(node, {
        rule: 'durable-before-said',
        says: `says that ${candidate} has its vote in term ${message.term}, but its disk has term ${hardState.term} and a vote for ${hardState.votedFor ?? 'nobody'}`,
      });
    }
    // An entry acknowledged in an earlier term may have been cut since, by a write of the same flush: it was
    // held, and counted in every vote since.
    const acknowledges = message.kind === 'append-ack' || message.kind === 'heartbeat-ack';
    if (acknowledges && message.term >= hardState.term)
      this.#report(node, judgeAcknowledgement(message.matched, { index: lastIndex }));
  }

  #votesOnce(voter: NodeId, term: Term, candidate: NodeId): void {
    const { wipes } = this.#diskOf(voter);
    const votes = this.#votes.get(term) ?? [];
    this.#votes.set(term, votes);
    const own = votes.filter((vote) => vote.voter === voter);
    const other = own.find((vote) => vote.wipes === wipes && vote.candidate !== candidate);
    this.#report(voter, judgeSecondVote(term, candidate, other?.candidate, false));
    if (!own.some((vote) => vote.candidate === candidate)) votes.push({ voter, candidate, wipes });
  }

  #holdsCommitted({ node, term, log }: Leader): void {
    const committed = this.#committed.get(this.#highest);
    if (committed === undefined) return;
    const { index, term: entryTerm } = committed.entry;
    this.#report(node, judgeLeadersLog({ term, log }, { ...committed, index, entryTerm }));
  }

  #configured(node: NodeId, next: LoggedConfiguration): void {
    const before = this.#latest;
    this.#configurations.push(next);
    this.#count(before, next);
    this.#report(node, judgeNewVoters(before.configuration, next.configuration));
  }

  #count(before: LoggedConfiguration, { configuration, term }: LoggedConfiguration): void {
    const leader = this.#leaders.get(term);
    this.#counts.configurationsEntered += 1;
    if (isJoint(configuration)) this.#counts.jointEntered += 1;
    else if (isJoint(before.configuration) && this.#leaders.get(before.term) !== leader) {
      this.#counts.jointLeftUnderAnotherLeader += 1;
    }
    if (leader !== undefined && !isVoter(configuration, leader)) this.#counts.leadersRemoved += 1;
  }
}

/** A payload that was read from a disk is a copy, with its fields in another order. */
function isSame(one: Payload, other: Payload): boolean {
  if (one === other) return true;
  if (one.kind === 'command' && other.kind === 'command')
    return String(one.command) === String(other.command);
  if (one.kind !== 'configuration' || other.kind !== 'configuration') return one.kind === other.kind;
  const fields = Object.keys(one.configuration) as (keyof Configuration)[];
  return fields.every((field) => String(one.configuration[field]) === String(other.configuration[field]));
}
