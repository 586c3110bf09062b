/**
 * The table of Raft rules, worded for the authors of nodes. Its order matters: the diagnosis assumes that causes are
 * listed before their consequences.
 */
import { clientRules } from './clients.ts';
import { electionRules } from './elections.ts';
import { membershipRules } from './membership.ts';
import { persistenceRules } from './persistence.ts';
import { replicationRules } from './replication.ts';
import { snapshotRules } from './snapshots.ts';
import type { Impact } from './impacts.ts';

type Translated = Readonly<Record<'en' | 'zh', string>>;

export interface Rule {
  /** "Raft" is the extended paper, and "thesis" is Ongaro's dissertation. */
  readonly source: string;
  /** The rule in one sentence. */
  readonly says: string;
  /** What a node did to violate the rule. `{}` stands for the node's name. */
  readonly violation: Translated;
  /** What a correct node does. */
  readonly correct: Translated;
  readonly impact: Impact;
  /** The part of the default rubric. A test case of the rule belongs to a later part if it needs more of Raft. */
  readonly part:
    | 'election'
    | 'replication'
    | 'persistence'
    | 'reads'
    | 'exactly-once'
    | 'snapshots'
    | 'membership';
  /** The step of the tutorial that teaches the rule, if any does. */
  readonly step?: `${number}.${number}`;
  /** The rules whose violation can lead to a violation of this one, likeliest first. */
  readonly causes?: readonly RaftRuleName[];
  /** The "expected" line if the monitor finds a violation in a test case. By default, the rule's description. */
  readonly expected?: string;
  /** Continues a sentence about a message that a node sent, with what is wrong with it. */
  readonly messageClause?: string;
  /** The tour of the playground in which correct nodes follow the rule. */
  readonly tour?: string;
  /**
   * Set if captured messages prove a violation even after a gap in the capture. Other violations are inferred from a
   * missing message (a vote, an acknowledgement, a truncation), so after a gap they would accuse correct nodes.
   */
  readonly isSoundAfterGap?: true;
  /** Set if the rule limits which votes a node may grant within a term. */
  readonly restrictsVotes?: true;
  /** Set if a violation is a loss of state that only a restart can reveal. */
  readonly needsRestart?: true;
  /**
   * Set if one node's statuses show a violation, and so name the faulty node. Other violations appear in statuses as a
   * contradiction between two nodes.
   */
  readonly showsInOwnStatuses?: true;
  /** Set if a property of a run names the rule only when responses or statuses prove its violation, never as a guess. */
  readonly showsInResponses?: true;
}

const table = {
  ...persistenceRules,
  ...electionRules,
  ...replicationRules,
  ...clientRules,
  ...snapshotRules,
  ...membershipRules,
};

export type RaftRuleName = keyof typeof table;
export const raftRules: Readonly<Record<RaftRuleName, Rule>> = table;
export const raftRuleNames = Object.keys(table) as readonly RaftRuleName[];

export function isRaftRule(name: string | undefined): name is RaftRuleName {
  return name !== undefined && Object.hasOwn(table, name);
}

/** A check that is not a rule has no known causes. */
export function causesOf(name: string | undefined): readonly RaftRuleName[] {
  return isRaftRule(name) ? (raftRules[name].causes ?? []) : [];
}

/** Returns the rule as a sentence that ends with its source. */
export function describeRule(name: RaftRuleName): string {
  const { says, source } = raftRules[name];
  return `${says.slice(0, -1)} (${source}).`;
}
