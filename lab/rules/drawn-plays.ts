/** Drawn steps that were played to one real node among right peers, after the questions. */
import { ruleInWords, type RaftRuleName } from '../verdict/rules/raft-rules.ts';
import type { Said } from './conversation.ts';

export interface DrawnPlays {
  /** The number of plays without a mistake. */
  readonly held: number;
  /** Why others say nothing, for example since the machine was too busy. */
  readonly undecided: readonly string[];
  /** The last play, if the node is wrong. */
  readonly failure: DrawnFailure | undefined;
}

export interface DrawnFailure {
  /** Draws the same steps again. */
  readonly seed: number;
  /** The rule that was broken, if it is known. */
  readonly rule: RaftRuleName | undefined;
  readonly expected: string;
  readonly seen: string;
  /** The steps that the mistake needs, in words. */
  readonly steps: readonly string[];
  readonly conversation: readonly Said[];
}

/** The mistake and the steps, in words. */
export function inWords({ rule, steps }: DrawnFailure): { readonly says: string; readonly asked: string } {
  return {
    says: rule === undefined ? 'The node misleads its clients or its peers.' : ruleInWords(rule),
    asked: steps.join(' '),
  };
}
