/** How the asking of a question can end before its last line. */
import type { Skip } from '../../support/check-outcome.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import { EndpointError } from '../../cluster/adapters/endpoint.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';

/** The node broke a rule: a message or an answer of its own shows it. */
export class RuleBreach extends Error {
  override readonly name = 'RuleBreach';
  readonly expected: string;
  readonly seen: string;
  /** The rule that was broken, if it is another than the one that was asked. */
  readonly rule: RaftRuleName | undefined;

  constructor(expected: string, seen: string, rule?: RaftRuleName) {
    super(`expected ${expected}, saw ${seen}`);
    this.expected = expected;
    this.seen = seen;
    this.rule = rule;
  }
}

/** The rule by which a right node takes a step. Undefined if it may have a reason not to. */
export type OwedRule = RaftRuleName | undefined;

/** The situation that the question is about did not come about. This says nothing about the rule of the question. */
export class NotSetUp extends Error {
  override readonly name = 'NotSetUp';
  /** The event that did not happen, as in "n1 leads". */
  readonly step: string;
  readonly seen: string;
  /** Given only if the lab has done all that the node needs for this step, and has waited for long. */
  readonly owed: OwedRule;

  /** Both, as a clause. */
  get why(): string {
    return `${this.step}; ${this.seen}`;
  }

  constructor(step: string, seen: string, owed?: OwedRule) {
    super(`could not be set up: ${step}; ${seen}`);
    this.step = step;
    this.seen = seen;
    this.owed = owed;
  }
}

/**
 * Why a test case was skipped.
 * - `node`: it does not apply to this node, which lacks a feature or has another design.
 * - `disk-faults`: this machine cannot inject the power cut or the disk fault that it needs.
 * - `no-evidence`: it ran, but the situation that it checks never arose.
 */
export type SkipCause = 'node' | 'disk-faults' | 'no-evidence';

/** Ends a test case without a verdict. */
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
    remedy: 'These are optional: implement them and list them in /status (docs/contract.md).',
  };
}

/** The test case does not apply to this node, whose design is a valid alternative. */
export function notApplicable(
  reason: string,
  remedy = 'Raft allows this design, so there is nothing to fix.',
): Skipped {
  return new Skipped('node', { reason, remedy });
}

/** The test case saw no violation, but nothing that could have been one either. It is tried again. */
export function noEvidence(reason: string): Skipped {
  const remedy = 'Fix any failed test cases first, then run this one alone (--only) on an idle machine.';
  return new Skipped('no-evidence', { reason, remedy });
}

/** The scene has ended, and with it everything that still waits in it. */
export class SceneOver extends Error {
  override readonly name = 'SceneOver';
}

/** The node does not run, or does not answer. */
export function isSilence(error: unknown): error is EndpointError | NodeStartError {
  return error instanceof EndpointError || error instanceof NodeStartError;
}

/** For `catch`: turns the node's silence into undefined. Any other error is the lab's, and is passed on. */
export function ifSilent(error: unknown): undefined {
  if (!isSilence(error)) throw error;
}

/** Whether a step comes about. Other errors than `NotSetUp` are passed on. */
export async function comesAbout(step: Promise<unknown>): Promise<boolean> {
  try {
    await step;
    return true;
  } catch (error) {
    if (error instanceof NotSetUp) return false;
    throw error;
  }
}

/** For work in the background: the scene meets a broken rule by itself, and its end ends that work. */
export function inBackground(error: unknown): void {
  if (!(error instanceof RuleBreach || error instanceof SceneOver)) throw error;
}
