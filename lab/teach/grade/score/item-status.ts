/** The status of a rubric item, with its evidence. */
import { raftRules, type RaftRuleName } from '../../../check/rules/rules.ts';
import { failureLines } from '../../../conformance/api/failure.ts';
import { describeSkip } from '../../../support/check-outcome.ts';
import type { JobCheck, JobEvidence, JobFinding, JobSkip } from '../work/job-outcome.ts';

export interface Replayable {
  readonly replay?: string | undefined;
  /** The flags of `verify` that repeat it, if it has no command of its own. */
  readonly replayFlags?: string | undefined;
  /** The page with its step-by-step view, relative to the submission's page. */
  readonly view?: string | undefined;
}

/** A failed test case, contract check or property. */
export interface ItemFinding extends JobFinding, Replayable {
  readonly seen?: string | undefined;
  /** Set for a counterexample: the kind of its harm. */
  readonly harm?: string;
  /** For a key-value service: which layer is at fault. */
  readonly atFault?: string | undefined;
  /** For feedback: why it costs nothing. */
  readonly cost?: string;
  /** Set if no score reflects this bug, so that the instructor should know of it. */
  readonly isUncharged?: true;
  /** Set if the reason is that an earlier part has paid for the same harm. */
  readonly isChargedEarlier?: true;
  /** Whether it sets its part's cap, or is the first functional test that failed. */
  readonly isDecisive?: boolean;
}

/** The evidence for a rubric item's result, from one run or one set of checks. */
export interface ItemEvidence extends Omit<JobEvidence, 'findings'> {
  readonly findings: readonly ItemFinding[];
  /** The failed test cases that cost no points. */
  readonly feedback?: readonly ItemFinding[];
  readonly seed?: number;
}

/**
 * The status of a rubric item:
 * - `earned` or `lost`, with the evidence. A lost item may keep points;
 * - `unsupported`: the node does not list a required feature;
 * - `not-graded`: inconclusive because of the lab or its machine;
 * - `skipped`: the lab cannot test it on this machine;
 * - `pending`: one of its jobs has no final outcome.
 */
export type ItemStatus =
  | { readonly state: 'earned'; readonly shown: readonly ItemEvidence[] }
  | {
      readonly state: 'lost';
      readonly why: string;
      readonly shown: readonly ItemEvidence[];
      /** The first test that did not pass. */
      readonly first?: Replayable | undefined;
    }
  | { readonly state: 'unsupported'; readonly why: string }
  | { readonly state: 'not-graded'; readonly why: string }
  | { readonly state: 'skipped'; readonly why: string; readonly skipped: JobSkip }
  | { readonly state: 'pending' };

export function skippedStatus(skipped: JobSkip): ItemStatus {
  return { state: 'skipped', why: `Not tested: ${describeSkip(skipped)}`, skipped };
}

export function unsupported(missingFeatures: readonly string[]): ItemStatus {
  const reason = `the node does not list ${missingFeatures.map((feature) => `"${feature}"`).join(' and ')} among the features in its status.`;
  return { state: 'unsupported', why: `Not tried: ${reason}` };
}

export function findingOf(result: JobCheck): ItemFinding {
  const { check, says, text, failure, output = [], diagnosis, seen, replay, replayFlags } = result;
  const report = failure === undefined ? text : failureLines(failure).join('\n');
  return {
    property: check,
    summary: says,
    details: [...report.split('\n'), ...output],
    expected: failure?.expected,
    seen: seen ?? failure?.seen,
    replay,
    replayFlags,
    view: result.view,
    ...(diagnosis ?? (failure && contractDiagnosis(result))),
  };
}

/** Returns the rule that a failed check may be said to violate. A crash or a timeout proves none. */
export function provenRuleOf({ rule, provesInstead = rule, symptom }: ItemFinding): string | undefined {
  return symptom === undefined ? (provesInstead ?? undefined) : undefined;
}

/** The checks and sections of the contract that test a Raft rule, and thus fail together with its test cases. */
const contractRules: Readonly<Partial<Record<string, RaftRuleName>>> = {
  'restart-keeps-data': 'log-remembered',
  'kill-keeps-data': 'log-remembered',
  reading: 'reads-need-round',
  'exactly-once': 'retries-once',
};

function contractDiagnosis({ check, section }: JobCheck): JobCheck['diagnosis'] {
  const rule = contractRules[check] ?? contractRules[section];
  return rule && { rule, ...raftRules[rule].impact };
}
