/** A run is judged by properties. Each is a question to the facts of a run, in a file of its own. */
import type { NodeId } from '../history/history.ts';
import { hadTime } from '../history/hold-ups.ts';
import type { Operation } from '../history/operations.ts';
import type { TraceLine } from '../history/trace.ts';
import type { Facts } from './facts/facts.ts';
import type { Span } from './facts/periods.ts';
import type { RaftRuleName } from './rules/raft-rules.ts';
import { nsPerMs, seconds } from './words.ts';

/** Three values: `undecided` never counts as a pass, and its evidence names a run that would decide it. */
export type Verdict = 'pass' | 'fail' | 'undecided';

/** The node that broke a rule, and its mistake. */
export interface Deed {
  readonly node: NodeId;
  readonly atNs?: number;
  /** In one sentence, with the terms, entries and nodes concerned. */
  readonly says: string;
  /** The request whose answer was the mistake. */
  readonly operation?: Operation | undefined;
  /** The node's own line about it. */
  readonly line?: TraceLine;
  /** The vote that it goes against. */
  readonly vote?: { readonly node: NodeId; readonly atNs: number; readonly line: TraceLine };
}

export interface Evidence {
  /** The expected and the actual behaviour, in one or two sentences that a student can act on. */
  readonly summary: string;
  /** Indices of the history lines that matter, in order. */
  readonly events: readonly number[];
  /** Further lines of detail, for example a node's last output. */
  readonly details?: readonly string[];
  /** The rule of Raft that the evidence shows broken, if no other reason could explain it. */
  readonly rule?: RaftRuleName;
  readonly deed?: Deed;
}

/** The kind of a promise: decides the exit code of a failure (safety 1, liveness 2, lab 4, coverage 3). */
export type Concern = 'safety' | 'liveness' | 'lab' | 'coverage';

export interface PropertyResult {
  readonly name: string;
  readonly verdict: Verdict;
  readonly concern: Concern;
  /** Empty on a pass without anything worth saying. */
  readonly evidence: readonly Evidence[];
}

/** The run gave no occasion to judge by this property: neither a pass nor a doubt, and the report says so. */
export interface UnjudgedProperty {
  readonly name: string;
  readonly notJudged: string;
}

/** Evidence against the cluster or, if it is `undecided`, evidence that leaves the question open. */
export interface Finding {
  readonly verdict: 'fail' | 'undecided';
  readonly concern: Concern;
  readonly evidence: Evidence;
}

/** A property's answer: findings, of which the worst decide, or a sentence if the property holds. */
export type PropertyAnswer =
  readonly Finding[] | { readonly holds: string; readonly events?: readonly number[] };
/** Why the run gave no occasion to judge by it. */
type NoAnswer = Pick<UnjudgedProperty, 'notJudged'>;

export type Property = (facts: Facts) => PropertyResult | UnjudgedProperty;

/** @param concern of the property when it holds */
export function property(
  name: string,
  concern: Concern,
  ask: (facts: Facts) => PropertyAnswer,
): (facts: Facts) => PropertyResult;
export function property(
  name: string,
  concern: Concern,
  ask: (facts: Facts) => PropertyAnswer | NoAnswer,
): Property;
export function property(
  name: string,
  concern: Concern,
  ask: (facts: Facts) => PropertyAnswer | NoAnswer,
): Property {
  return (facts) => {
    const answer = ask(facts);
    if ('notJudged' in answer) return { name, notJudged: answer.notJudged };
    if ('holds' in answer) {
      const { holds: summary, events = [] } = answer;
      return { name, verdict: 'pass', concern, evidence: [{ summary, events }] };
    }
    const [worst] = answer.toSorted((a, b) => rank(a) - rank(b));
    if (worst === undefined) return { name, verdict: 'pass', concern, evidence: [] };
    const evidence = answer.filter((one) => rank(one) === rank(worst)).map((one) => one.evidence);
    return { name, verdict: worst.verdict, concern: worst.concern, evidence: shown(worst.verdict, evidence) };
  };
}

/** A failure of liveness is often only the consequence of a violation, and a doubt that of either. */
function rank({ verdict, concern }: Finding): number {
  if (verdict === 'undecided') return 2;
  return concern === 'liveness' ? 1 : 0;
}

/** The most violations one property shows: a broken node breaks its promise at every poll. */
export const evidenceMax = 8;

/** Keeps the first pieces of evidence, and says how many more there were. */
function shown(verdict: Verdict, evidence: readonly Evidence[]): readonly Evidence[] {
  if (verdict === 'undecided' || evidence.length <= evidenceMax) return evidence;
  const more = evidence.length - evidenceMax;
  return [
    ...evidence.slice(0, evidenceMax),
    { summary: `… and ${more} more of the same kind, in the history.`, events: [] },
  ];
}

export function violation(evidence: Evidence): Finding {
  return { verdict: 'fail', concern: 'safety', evidence };
}

/** @param summary names a run that would decide it */
export function doubt(concern: Concern, summary: string, events: readonly number[] = []): Finding {
  return { verdict: 'undecided', concern, evidence: { summary, events } };
}

/**
 * A node was late for something that it had `limitNs` for. A busy machine excuses it only if that leaves open
 * whether it had its time.
 * @param measured from when on it had its time, and until when it was seen to be late
 */
export function late(facts: Facts, measured: Span, limitNs: number, evidence: Evidence): Finding {
  if (hadTime(facts, measured, limitNs / nsPerMs)) return { verdict: 'fail', concern: 'liveness', evidence };
  const why =
    `But in these ${seconds(measured.toNs - measured.fromNs)} the lab itself stood still, or processes waited for a processor, ` +
    `so often that it is not certain that the node had its ${seconds(limitNs)}. Run again on a machine with less load.`;
  return doubt('liveness', `${evidence.summary} ${why}`, evidence.events);
}
