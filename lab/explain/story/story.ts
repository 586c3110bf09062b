/**
 * A story explains a failure in a few steps. It is plain data, rendered by the report, the terminal and the
 * Jest matchers.
 */
import type { Evidence } from '../../check/evidence.ts';
import type { Moment, NodeLifecycle } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Fields } from '../../formats/recording/recording.ts';
import type { Span } from '../../check/facts/periods.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { StepText } from './step-text.ts';
import type { Text } from './text.ts';

/**
 * Marks a step as the violation of a rule, or as its visible symptom. The two can be on different nodes: the
 * symptom is often an incorrect response from a node that itself behaved correctly.
 */
export type StepMark = 'violation' | 'symptom';

/** The symbol for each kind of marked step, so that readers do not have to rely on colour. */
export const markSigns: Readonly<Record<StepMark, string>> = { violation: '✗', symptom: '!' };

export interface Printout {
  readonly node: NodeId;
  readonly lines: readonly string[];
  /** Set if the lines show where the node is blocked. Ordinary debug output appears only in the report. */
  readonly isEvidence?: true;
}

/** What is known about a node. A field that is unknown is absent. */
export interface NodeFields {
  readonly id: NodeId;
  readonly state: NodeLifecycle;
  readonly fields: Fields;
}

/** An event, or something that lasted, on the lanes of some nodes. Without a node, it concerns the cluster. */
export interface Bar extends Span {
  readonly nodes: readonly NodeId[];
  /** A few words. */
  readonly label: Text;
}

export interface StoryStep extends Omit<StepText, 'label'> {
  readonly atNs: number;
  /** Whether the step is evidence, or a fault or an election of the nodes concerned during it. It is never left out. */
  readonly isKey: boolean;
  /** How the diagram draws the step. */
  readonly bar: Bar;
  readonly mark: StepMark | undefined;
  readonly isInstall: true | undefined;
  readonly isFault: true | undefined;
  /** Whether the step is part of what the failed check saw. */
  readonly isEvidence: boolean;
  /** The roles, terms and links at this step, as far as they are known. */
  readonly moment: Moment;
  /** The debug output of this step's node, from the time of the step. */
  readonly printed: Printout | undefined;
}

export interface Story {
  readonly headline: Text;
  /** The one piece of evidence that the story is about. */
  readonly evidence: Evidence;
  /** The violated rule, if the evidence proves it. */
  readonly rule: RaftRuleName | undefined;
  /** Whether the run is a shrunk scenario. Otherwise, the faults among the steps may not matter. */
  readonly isShrunk: boolean;
  /** Whether the story shows a violation of the run's diagnosed rule. Only then are public bugs of that rule listed. */
  readonly isDiagnosisObserved: boolean;
  readonly steps: readonly StoryStep[];
  /** The node that violated the rule, if it was identified. */
  readonly node: NodeId | undefined;
  /** What the node did to violate the rule. The English text includes the terms and log indexes. */
  readonly faultyBehaviour: Text | undefined;
  /** The symptom that the clients or the lab observed. */
  readonly symptom: Text;
  /** What the clients should have seen. If it is set, the steps show the whole symptom. */
  readonly expected: Text | undefined;
  /** What a correct node does, with a citation of the paper. */
  readonly correctBehaviour: Text | undefined;
  /** The register key on which the failure was observed, if any. */
  readonly key: string | undefined;
  /** The log indexes that are involved in the violation, if they are known. */
  readonly marked: readonly number[];
}
