/** The doctor's finding about one point of the contract. */
import type { Examined } from '../../support/check-outcome.ts';
import type { Exchange } from './exchange.ts';

interface Point {
  /** The check's name, unique among the checks. */
  readonly check: string;
  /** The contract's words, in one sentence. */
  readonly says: string;
  /** The section of the contract: a page of this repository with an anchor. */
  readonly link: string;
}

export interface PassedCheck extends Point {
  readonly outcome: 'pass';
  readonly examined: Examined;
}

export interface FailedCheck extends Point {
  readonly outcome: 'fail';
  readonly expected: string;
  readonly seen: string;
  /** The requests that show it, with their answers, in order. */
  readonly exchanges: readonly Exchange[];
  /** The change that a node's author usually has to make. */
  readonly hint: string;
  /** The last lines of a node that ended meanwhile or did not start. */
  readonly output?: string;
}

/**
 * Why a check was not tried: the node does not list the `feature`, or leaves out an expected field
 * (`unreported`); an `earlier-failure` stands in the way; this kind of cluster offers no way (`impossible`);
 * the node did nothing that the check is about (`no-evidence`); or the `lab` failed.
 */
export type NotTriedCause =
  'feature' | 'unreported' | 'earlier-failure' | 'impossible' | 'no-evidence' | 'lab';

export interface UntriedCheck extends Point {
  readonly outcome: 'not-tried';
  readonly cause: NotTriedCause;
  readonly reason: string;
  readonly remedy: string;
}

export type CheckFinding = PassedCheck | FailedCheck | UntriedCheck;

/** 0: nothing fails. 1: something does. Nothing does, but checks were kept from running: 3 by the node, 4 by the lab. */
export function exitCodeOf(findings: readonly CheckFinding[]): 0 | 1 | 3 | 4 {
  if (findings.some(({ outcome }) => outcome === 'fail')) return 1;
  const causes = findings.flatMap((finding) => (finding.outcome === 'not-tried' ? finding.cause : []));
  if (causes.includes('lab')) return 4;
  return causes.includes('earlier-failure') || causes.length === findings.length ? 3 : 0;
}
