import type { Anomaly } from 'porcupine-ts';
import type { Status } from '../formats/history/history.ts';
import type { HarmName } from './harms/harm.ts';
import type { Impact } from './rules/impacts.ts';
import type { RaftRuleName } from './rules/rules.ts';
import type { HasDetails } from './violation-formats.ts';

/** One observation, with the events that prove it. */
export interface Evidence extends HasDetails {
  /** The expected and the actual behaviour, in one or two sentences that a student can act on. */
  readonly summary: string;
  /**
   * The events that prove `summary`, in order, as indexes into the check's record: the history of a run, the
   * transcript of a test case, or the exchanges of an API check. Empty if the check keeps no record, or if
   * `messages` is the whole proof.
   */
  readonly events: readonly number[];
  /** The captured messages of a run that prove `summary`, in order, as indexes of the lines of `messages.jsonl`. */
  readonly messages?: readonly number[];
  /** The fields that prove the violation in the statuses among these events. By default, `appliedIndex`. */
  readonly fields?: readonly (keyof Status)[];
  /** Further lines of detail, for example a node's last output. */
  readonly details?: readonly string[];
  /** The violated Raft rule, if no other cause could explain the evidence. */
  readonly rule?: RaftRuleName;
  /** Set if the evidence shows another impact than is usual for the rule. */
  readonly impact?: Impact;
  /** Tells one crash or stall from another. It is the same in every run with that failure. */
  readonly signature?: string;
  /** The kind of violation, if a history is not linearizable. */
  readonly anomaly?: Anomaly;
  /** What such a history proves. */
  readonly harm?: HarmName;
  /** The result is inconclusive because the machine was overloaded. */
  readonly overloaded?: true;
}

/** Returns the evidence as lines of text. */
export function evidenceLines(evidence: readonly Evidence[]): string[] {
  return evidence.flatMap(({ summary, details = [] }) => [summary, ...details.map((line) => `  ${line}`)]);
}
