/** The exceptions that end a test case early. */
import type { SkipCause } from '../../check/check-result.ts';

import type { Impact } from '../../check/rules/impacts.ts';
import { EndpointError } from '../../adapters/endpoint.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import { isUnmapped, Undecodable } from '../../adapters/protocols/peer-protocol.ts';
import { UnsupportedDesign } from '../../cluster/unsupported-design.ts';
import { raftRuleNames, type RaftRuleName } from '../../check/rules/rules.ts';
import { MonitorError } from '../../check/invariants/messages/assert.ts';
import { ViolationError, type ViolatedCheck, type Violation } from '../../check/invariants/violation.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { CitedEvents, Proof, Subject } from './citations.ts';
import { realNode } from './settings.ts';
import { subjectOf, type Timeout, type Witness } from './witness.ts';

/**
 * The name of the check that a test case failed: a Raft rule, or another check such as "the node keeps
 * running".
 */
export type CheckName = NonNullable<ViolatedCheck>;

/** Returns undefined for a check that is not in the catalogue of Raft rules. */
export function raftRuleOf(check: ViolatedCheck): RaftRuleName | undefined {
  return raftRuleNames.find((rule) => rule === check);
}

/** A violation with the events that prove it. */
export class CitedViolation extends ViolationError {
  readonly proof: Proof;

  constructor(found: Violation<ViolatedCheck>, proof: Proof) {
    super(found);
    this.proof = proof;
  }
}

/** A finding of a test case or of the harness, as opposed to a violation that an invariant found. */
export class CaseViolation extends CitedViolation {
  /** Undefined for advice. */
  readonly witness: Witness | undefined;

  constructor(witness: Witness | undefined, details: Omit<Violation<ViolatedCheck>, 'node'>, proof: Proof) {
    super({ ...details, node: realNode }, proof);
    this.witness = witness;
  }
}

/** What an assertion says beyond its witness. By default it names no rule, and its failure is filed under the test case's rule. */
export interface Claim {
  /**
   * The rule that the screen names. State it only if the observation itself violates the rule, and not if a violation
   * is one of several causes that could have led to it.
   */
  readonly proves?: RaftRuleName | undefined;
  /** Replaces the test case's rule in grades, expected failures and reproducers. */
  readonly filedUnder?: CheckName | undefined;
  /** Further events that the failure's sentence is about, such as the first of two responses that differ. */
  readonly because?: CitedEvents | undefined;
}

/**
 * Returns the error that fails a test case. Without a witness, use `advice` or `Inconclusive` instead.
 * @param expected what a correct node does, as a noun phrase: "no vote"
 * @param seen what the node did, as a clause: "n1 votes for n3"
 * @param impact for evidence that shows another impact than is usual for the rule
 */
export function violation(
  witness: Witness,
  expected: string,
  seen: string,
  { proves, filedUnder, because }: Claim = {},
  impact?: Impact,
): ViolationError {
  const details = { rule: filedUnder, proves, expected, message: seen, ...(impact && { impact }) };
  return new CaseViolation(witness, details, { subject: subjectOf(witness), because });
}

/**
 * Returns the error that ends a test case with advice instead of a failure. Use it for behaviour that is
 * probably unintended, but that a correct node could show too.
 * @param subject what the node did, or else a `Timeout` or `harness.inaction`
 */
export function advice(
  subject: Subject,
  expected: string,
  seen: string,
  { proves, filedUnder, because }: Claim = {},
): ViolationError {
  return new CaseViolation(
    undefined,
    { rule: filedUnder, proves, expected, message: seen },
    { subject, because },
  );
}

/**
 * Like `violation`, for a violation that is certain whatever the order and timing of messages. The fixture
 * reports such a violation without confirming it in a second run.
 */
export function provenViolation(
  witness: Witness,
  expected: string,
  seen: string,
  { proves, filedUnder, because }: Claim,
): ViolationError {
  const details = { rule: filedUnder, proves, expected, message: seen, isTimingIndependent: true };
  return new CaseViolation(witness, details, { subject: subjectOf(witness), because });
}

type Details = Proof &
  Required<Pick<Violation, 'expected'>> &
  Pick<Violation, 'proves' | 'isTimingIndependent'>;

/**
 * Converts the result of an invariant check (`check/invariants/rules`) into the error that fails a test case.
 * Returns undefined if the check found no violation.
 */
export function errorFor(found: Violation, details: Details): ViolationError;
export function errorFor(found: Violation | undefined, details: Details): ViolationError | undefined;
export function errorFor(
  found: Violation | undefined,
  { subject, because, ...details }: Details,
): ViolationError | undefined {
  return found && new CitedViolation({ ...found, ...details }, { subject, because });
}

export function throwIfFound(found: Violation | undefined, details: Details): void {
  const error = errorFor(found, details);
  if (error !== undefined) throw error;
}

/** Thrown when a precondition of a test case is not met, so that the test case could not check its rule. */
export class Inconclusive extends Error {
  override readonly name = 'Inconclusive';
  /** The event that did not happen, as a clause: "n1 leads". */
  readonly precondition: string;
  readonly seen: string;
  /** Set if the harness waited for the precondition for the whole liveness timeout. */
  readonly timeout: Timeout | undefined;
  /** The liveness rule that the node violates by not meeting the precondition. Never set without `timeout`. */
  readonly requiredBy: RaftRuleName | undefined;
  /** As in `Claim`. Never set without `requiredBy`. */
  readonly proves: RaftRuleName | undefined;

  /** Describes the node's crash, if that is why the precondition was not met. */
  exit: string | undefined;

  /** @param requiredBy pass a rule only if the harness delivered every message that the node needed */
  constructor(
    precondition: string,
    seen: string,
    timeout?: Timeout,
    requiredBy?: RaftRuleName,
    { proves }: Pick<Claim, 'proves'> = {},
  ) {
    super(describeInconclusive({ precondition, seen }));
    this.precondition = precondition;
    this.seen = seen;
    this.timeout = timeout;
    this.requiredBy = timeout && requiredBy;
    this.proves = this.requiredBy && proves;
  }
}

/** The test case lacks a command or a snapshot, because the node went wrong in the probe that was to record it. */
export class BlockedByProbe extends Inconclusive {}

export function describeInconclusive({
  precondition,
  seen,
}: Pick<Inconclusive, 'precondition' | 'seen'>): string {
  return `precondition "${precondition}" was not met: ${seen}`;
}

/** Ends a test case as skipped. */
export class Skipped extends Error {
  override readonly name = 'Skipped';
  readonly skipCause: SkipCause;
  readonly skip: Skip;

  constructor(skipCause: SkipCause, skip: Skip) {
    super(skip.reason);
    this.skipCause = skipCause;
    this.skip = skip;
  }
}

export function withoutFeatures(missing: readonly string[]): Skip {
  return {
    reason: `the node does not list ${missing.join(', ')} among its features`,
    remedy:
      'These features are optional: implement them and list them in /status (docs/reference/contract.md).',
  };
}

/** Skips a test case that does not apply because the node uses a valid alternative design. */
export function notApplicable(
  reason: string,
  remedy = 'Raft allows this design, so there is nothing to fix.',
): Skipped {
  return new Skipped('feature', { reason, remedy });
}

export function unmappedMessage(error: Error): Skipped {
  if (error instanceof UnsupportedDesign)
    return new Skipped('unmapped', { reason: error.message, remedy: error.remedy });
  const remedy =
    error instanceof Undecodable
      ? 'Compare the message with docs/reference/rpc.md, or check the "wire" field of the adapter.'
      : 'Describe the fields in a field map for --hint (docs/test/course-code.md), or use "raft-lab test".';
  return new Skipped('unmapped', { reason: error.message, remedy });
}

/**
 * Skips a test case in which the node never had the opportunity to violate the rule. The fixture retries such
 * a test case.
 */
export function noEvidence(reason: string): Skipped {
  const remedy = 'If another test case failed, fix that first. Otherwise this shows no bug.';
  return new Skipped('no-evidence', { reason, remedy });
}

/** The error with which pending waits are rejected when the harness is disposed or aborted. */
export class HarnessStopped extends Error {
  override readonly name = 'HarnessStopped';
}

/** Returns whether the error means that the node did not start or did not respond. */
export function isNoResponse(error: unknown): error is EndpointError | NodeStartError {
  return error instanceof EndpointError || error instanceof NodeStartError;
}

/** For `catch`: turns a missing response into undefined, and rethrows errors of the lab itself. */
export function ignoreNoResponse(error: unknown): undefined {
  if (!isNoResponse(error)) throw error;
}

/** For `catch`: turns `Inconclusive` into undefined, and rethrows other errors. */
export function ignoreInconclusive(error: unknown): undefined {
  if (!(error instanceof Inconclusive)) throw error;
}

/** Resolves with false if `wait` rejects with `Inconclusive`. Other errors are rethrown. */
export async function completes(wait: Promise<unknown>): Promise<boolean> {
  return (await wait.then(() => true, ignoreInconclusive)) ?? false;
}

/**
 * A `catch` handler for background tasks. It ignores errors that merely signal the end of the test case.
 * Ignoring a `ViolationError` or `MonitorError` is safe, because the test case's next wait throws the same error.
 */
export function ignoreTestEnd(error: unknown): void {
  const isThrownAgain = error instanceof ViolationError || error instanceof MonitorError;
  if (!(isThrownAgain || error instanceof HarnessStopped || isUnmapped(error))) throw error;
}
