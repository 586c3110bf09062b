/** A run is judged by properties. Each is a question to the facts of a run, in a file of its own. */
import {
  conclude,
  describeSkip,
  type CheckOutcome,
  type Examined,
  type Skip,
} from '../support/check-outcome.ts';
import type { NodeId } from '../formats/history/history.ts';
import { hadTime } from '../formats/history/hold-ups.ts';
import type { Operation } from '../formats/history/operations.ts';
import type { TraceLine } from '../formats/history/trace.ts';
import type { Facts } from './facts/facts.ts';
import type { Span } from './facts/periods.ts';
import type { RaftRuleName } from './invariants/catalogue.ts';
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
  /** The result is undecided because the machine was overloaded. */
  readonly overloaded?: true;
}

/** The kind of a promise: decides the exit code of a failure (safety 1, liveness 2, lab 4, coverage 3). */
export type Concern = 'safety' | 'liveness' | 'lab' | 'coverage';

/** A property, a sub-check (`property/check`) or a coverage requirement that was not checked. */
export interface SkippedCheck extends Skip {
  readonly name: string;
}

interface ResultFields {
  readonly name: string;
  readonly concern: Concern;
  /** Empty on a pass without anything worth saying. */
  readonly evidence: readonly Evidence[];
  /** The sub-checks that had nothing to examine. The verdict does not cover them. */
  readonly skipped?: readonly SkippedCheck[];
}

export type PropertyResult = ResultFields &
  ({ readonly verdict: 'pass'; readonly examined: Examined } | { readonly verdict: 'fail' | 'undecided' });

/** A skipped property. It does not change the verdict of the run, and every report lists it. */
export interface UnjudgedProperty {
  readonly name: string;
  /** The reason. */
  readonly notJudged: string;
  readonly remedy: string;
  /**
   * `not-applicable`: the plan or the node's features give the property nothing to check.
   * `not-checked`: it applies, but its evidence is missing or unusable.
   */
  readonly kind: 'not-applicable' | 'not-checked';
}

/** Evidence against the cluster or, if it is `undecided`, evidence that leaves the question open. */
export interface Finding {
  readonly verdict: 'fail' | 'undecided';
  readonly concern: Concern;
  readonly evidence: Evidence;
}

/** The findings of a check. If there are none, its outcome says whether it examined anything. */
export type Check = CheckOutcome & { readonly findings: readonly Finding[] };

interface AnswerFields {
  /** If there are any, the worst of them decide. */
  readonly findings?: readonly Finding[];
  /** The summary of a pass, and the history lines that it refers to. */
  readonly holds?: string;
  readonly events?: readonly number[];
  readonly skippedChecks?: readonly SkippedCheck[];
  /** The `kind` of a skip. Default: `not-checked`. */
  readonly skipKind?: UnjudgedProperty['kind'];
}

/** An empty list of findings is not an answer: a pass needs a count of what was examined. */
export type PropertyAnswer = readonly [Finding, ...Finding[]] | (CheckOutcome & AnswerFields);

export type Property = (facts: Facts) => PropertyResult | UnjudgedProperty;

/**
 * A property that is skipped if it has nothing to examine.
 * @param concern of the property when it holds
 */
export function property(name: string, concern: Concern, ask: (facts: Facts) => PropertyAnswer): Property {
  return (facts) => {
    const answer = ask(facts);
    if (!('examined' in answer || 'skipped' in answer)) return worstOf(name, answer[0], answer);
    const { findings = [], holds, events = [], skippedChecks = [], skipKind = 'not-checked' } = answer;
    const parts = skippedChecks.length > 0 && {
      skipped: skippedChecks.map((check) => ({ ...check, name: `${name}/${check.name}` })),
    };
    if (findings[0] !== undefined) return { ...worstOf(name, findings[0], findings), ...parts };
    if ('skipped' in answer) return skippedProperty(name, answer.skipped, skipKind);
    const evidence = holds === undefined ? [] : [{ summary: holds, events }];
    return { name, verdict: 'pass', concern, evidence, examined: answer.examined, ...parts };
  };
}

/** A property without which a run proves nothing: it is undecided if it has nothing to examine. */
export function requiredProperty(
  name: string,
  concern: Concern,
  ask: (facts: Facts) => PropertyAnswer,
): (facts: Facts) => PropertyResult {
  const judge = property(name, concern, ask);
  return (facts) => {
    const result = judge(facts);
    if ('verdict' in result) return result;
    const summary = `Nothing was examined: ${describeSkip({ reason: result.notJudged, remedy: result.remedy })}`;
    return { name, verdict: 'undecided', concern, evidence: [{ summary, events: [] }] };
  };
}

export function skippedProperty(
  name: string,
  { reason, remedy }: Skip,
  kind: UnjudgedProperty['kind'],
): UnjudgedProperty {
  return { name, notJudged: reason, remedy, kind };
}

/** The answer of a property that has nothing to check with this plan or these nodes. */
export function notApplicable(skipped: Skip): PropertyAnswer {
  return { skipped, skipKind: 'not-applicable' };
}

/**
 * Combines the sub-checks of a property, and keeps the names of the skipped ones.
 * @param ifNothing the skip of the property if every sub-check was skipped
 */
export function allOf(checks: Readonly<Record<string, Check>>, ifNothing: Skip): Check & AnswerFields {
  const all = Object.entries(checks);
  const counts = all.flatMap(([, check]) => ('examined' in check ? Object.entries(check.examined) : []));
  return {
    ...conclude(Object.fromEntries(counts), ifNothing),
    findings: all.flatMap(([, { findings }]) => findings),
    skippedChecks: all.flatMap(([name, check]) =>
      'skipped' in check && check.findings.length === 0 ? [{ name, ...check.skipped }] : [],
    ),
  };
}

function worstOf(name: string, first: Finding, findings: readonly Finding[]): PropertyResult {
  const worst = findings.reduce((one, other) => (rank(other) < rank(one) ? other : one), first);
  const evidence = findings.filter((one) => rank(one) === rank(worst)).map((one) => one.evidence);
  return { name, verdict: worst.verdict, concern: worst.concern, evidence: shown(worst.verdict, evidence) };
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

/** A doubt that is due to the load of the machine, not to the nodes. */
export function overloaded(concern: Concern, summary: string, events: readonly number[] = []): Finding {
  return { verdict: 'undecided', concern, evidence: { summary, events, overloaded: true } };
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
  return overloaded('liveness', `${evidence.summary} ${why}`, evidence.events);
}
