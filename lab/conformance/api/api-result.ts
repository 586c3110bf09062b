/** The result of one check of the stage `api`. */
import type { CheckResult } from '../../check/check-result.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { Exchange } from './exchange.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';

interface CheckInfo {
  /** The requirement, in one sentence. */
  readonly says: string;
  /** The path and anchor of the contract section, such as `docs/reference/contract.md#values`. */
  readonly link: string;
}

export interface FailedCheck extends CheckInfo, CheckResult<'failed'> {
  readonly expected: string;
  /** What was done and what happened, as a plain sentence, if `seen` is not one. */
  readonly summary?: string | undefined;
  /** The requests and responses that show the violation, in order. */
  readonly exchanges: readonly Exchange[];
  /** Set if the nodes' messages prove that a Raft rule is violated. */
  readonly provenRule?: RaftRuleName | undefined;
  /** For a request without a definite outcome: what the node exchanged with its peers instead. */
  readonly peerMessages?: readonly string[] | undefined;
  /** The usual fix. */
  readonly hint: string;
  /** The output of a node that exited during the check, or failed to start. */
  readonly output?: string;
  /** Set if a node exited, which no timeout explains. */
  readonly hasExited?: true;
  /** Set if a response had wrong data, which neither load nor a write of unknown outcome explains. */
  readonly isDecided?: true;
  /** Set if a node slept instead of listening, which no load explains. */
  readonly wasAsleep?: true;
  /** Where the failure shows in the source of a node in virtual time. */
  readonly location?: SourceLocation | undefined;
  /** What the node's code did in a replay. It is large, so only the viewer gets it, and no JSON output. */
  readonly recording?: Recording | undefined;
  /** Set for a store with an adapter, which the contract does not bind. */
  readonly hasAdapter?: true;
}

/** A check that was skipped, or that an error in the lab has made inconclusive. */
export type UntriedCheck = CheckInfo & CheckResult<'skipped' | 'inconclusive'> & Skip;

export type ApiResult = (CheckInfo & CheckResult<'passed'>) | FailedCheck | UntriedCheck;

export function isUntried(result: ApiResult): result is UntriedCheck {
  return result.outcome === 'skipped' || result.outcome === 'inconclusive';
}
