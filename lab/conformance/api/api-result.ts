/** The `CheckResult` of an API check. The evidence of a failure is its requests and responses. */
import type { CheckResult } from '../../check/check-result.ts';
import type { Evidence } from '../../check/evidence.ts';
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

export interface ApiFailure extends CheckInfo, CheckResult<'failed'> {
  readonly expected: string;
  /** What was done and what happened, as a plain sentence, if `seen` is not one. */
  readonly summary?: string | undefined;
  /** Has only the requests and responses that show the violation, in order, and cites them all. */
  readonly evidence: readonly [Evidence & { readonly exchanges: readonly Exchange[] }];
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

interface Undecided extends CheckResult<'inconclusive'>, Skip {
  /** Set if the lab does not support the node's design, so that a repetition would end in the same way. */
  readonly isUnmapped?: true;
}

export type ApiResult = CheckInfo & (CheckResult<'passed' | 'skipped'> | Undecided | ApiFailure);
