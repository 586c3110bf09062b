/** A failure, told in a few steps: plain data for the page, the terminal and the message of a failed test. */
import type { Moment } from '../diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { StepWords } from './step-words.ts';
import type { Text } from './text.ts';
import type { LogPart } from './watched-cluster.ts';

/** The mistake itself, or its harm: a wrong answer, often by an innocent node. */
export type StepMark = 'mistake' | 'harm';

/** Marks a step also without colours. */
export const markSigns: Readonly<Record<StepMark, string>> = { mistake: '✗', harm: '!' };

export interface Printout {
  readonly node: NodeId;
  readonly lines: readonly string[];
}

export interface StoryStep extends StepWords {
  readonly atNs: number;
  readonly mark: StepMark | undefined;
  /** The nodes at this time, as far as they are known. */
  readonly moment: Moment;
  /** The part of the logs that is shown, the same for all nodes. */
  readonly part: LogPart;
  /** Lines that the node of this step printed about it, in its own words. */
  readonly printed: Printout | undefined;
}

export interface Story {
  readonly headline: Text;
  /** The rule that was broken, if it is known. */
  readonly rule: RaftRuleName | undefined;
  readonly steps: readonly StoryStep[];
  /** The node that broke it, if it is known. */
  readonly node: NodeId | undefined;
  /** The node's mistake, in English with the terms and entries concerned. */
  readonly did: Text | undefined;
  /** The mistake as clients, or the lab, saw it. */
  readonly seen: Text;
  /** The way to keep the rule, with the rule's place in the paper. */
  readonly does: Text | undefined;
  /** The key of the evidence. */
  readonly key: string | undefined;
  /** The entries of the log that the mistake concerns, as far as they are known. */
  readonly marked: readonly number[];
}
