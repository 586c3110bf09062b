import { ViolationError } from '../../check/invariants/violation.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/plan/features.ts';
import { LabError } from '../../support/lab-error.ts';
import { describeStartCrash } from '../api/describe-crash.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import type { UnmetResult } from './test-result.ts';

import { Inconclusive } from '../harness/outcome.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';

/** Thrown if the node does not list the feature `rpc`, so that fake peers cannot talk to it. */
export class NoPeerProtocol extends LabError {}

/**
 * Thrown if no test case can run against a node. Either the node did not start, or it failed to become leader
 * and commit a write although all fake peers responded at once.
 */
export class NodeNotTestable extends Error {
  override readonly name = 'NodeNotTestable';
  /** Why the node cannot be tested. The text completes the sentence "The node cannot be tested: …". */
  readonly why: string;
  /** Like `why`, but without the node's output. */
  readonly reason: string;
  /** Describes the node's crash, if that is the reason. */
  readonly exit: string | undefined;
  readonly provenRule: RaftRuleName | undefined;
  readonly transcript: readonly TranscriptEntry[];
  /** True if load on the machine, rather than the node, may be the cause. */
  readonly wasOverloaded: boolean;
  /** The node's features, or undefined if it did not respond at all. */
  readonly features: readonly Feature[] | undefined;
  /** What the node printed. */
  readonly output: string | undefined;
  /** The simulator adds what a replay of a student's node has shown. */
  replayed: Pick<UnmetResult, 'location' | 'recording'> = {};

  constructor(
    cause: Error,
    transcript: readonly TranscriptEntry[],
    wasOverloaded = false,
    features?: readonly Feature[],
    output?: string,
  ) {
    const isStart = cause instanceof NodeStartError;
    const reason = isStart
      ? cause.message
      : `it cannot yet become leader and commit a write: ${cause.message}`;
    const why = isStart ? `${reason}\n${cause.output}`.trimEnd() : reason;
    super(`The node cannot be tested: ${why}`, { cause });
    this.why = why;
    this.reason = reason;
    const isCrash = cause instanceof ViolationError && cause.violation.rule === 'runs-on';
    this.exit = isCrash ? cause.violation.message : describeStartCrash(cause);
    this.provenRule = cause instanceof Inconclusive && !wasOverloaded ? cause.proves : undefined;
    this.transcript = transcript;
    this.wasOverloaded = wasOverloaded;
    this.features = features;
    this.output = output ?? (isStart ? cause.output : undefined);
  }
}
