/** The result of one check of the stage `api`. */
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Examined } from '../../support/check-outcome.ts';
import type { Exchange } from './exchange.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';

interface CheckInfo {
  /** The check's name, unique among the checks. */
  readonly check: string;
  /** The requirement, in one sentence. */
  readonly says: string;
  /** The path and anchor of the contract section, such as `docs/reference/contract.md#values`. */
  readonly link: string;
}

export interface PassedCheck extends CheckInfo {
  readonly outcome: 'passed';
  readonly examined: Examined;
}

export interface FailedCheck extends CheckInfo {
  readonly outcome: 'failed';
  readonly expected: string;
  readonly seen: string;
  /** What was done and what happened, as a plain sentence, if `seen` is not one. */
  readonly summary?: string | undefined;
  /** The requests and responses that show the violation, in order. */
  readonly exchanges: readonly Exchange[];
  /** Set if the nodes' messages prove that a Raft rule is violated. */
  readonly provenRule?: RaftRuleName | undefined;
  /** The usual fix. */
  readonly hint: string;
  /** The output of a node that exited during the check, or failed to start. */
  readonly output?: string;
  /** Set if a node exited, which no timeout explains. */
  readonly hasExited?: true;
  /** Set if a node slept instead of listening, which no load explains. */
  readonly wasAsleep?: true;
  /** Where the failure shows in the source of a node in virtual time. */
  readonly location?: SourceLocation | undefined;
  /** What the node's code did in a replay. It is large, so only the viewer gets it, and no JSON output. */
  readonly recording?: Recording | undefined;
  /** Set for a store with an adapter, which the contract does not bind. */
  readonly hasAdapter?: true;
}

/**
 * Why a check was skipped.
 * - `feature`: a node does not list the feature that the check needs.
 * - `unreported`: a node omits an optional status field.
 * - `earlier-failure`: an earlier failure prevents the check from running.
 * - `impossible`: this kind of cluster does not support the check.
 * - `no-evidence`: the situation that the check tests never arose.
 * - `unmapped`: the lab's bridge cannot support the design of course code.
 * - `lab`: an error occurred in the lab itself.
 */
export type CheckSkipCause =
  | 'feature'
  | 'unreported'
  | 'earlier-failure'
  | 'impossible'
  | 'no-evidence'
  | 'unmapped'
  | 'lab';

export interface SkippedApiCheck extends CheckInfo {
  readonly outcome: 'skipped';
  readonly cause: CheckSkipCause;
  readonly reason: string;
  readonly remedy: string;
}

export type CheckFinding = PassedCheck | FailedCheck | SkippedApiCheck;
