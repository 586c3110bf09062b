/** A parsed scenario (docs/reference/scenario-files.md). Only its text is ever stored. */
import type { Action } from './actions/action.ts';

/** The settings of nodes with separate clocks, if they take their timeouts from the lab. */
export const clockedTimes = { heartbeatMs: 50, electionMs: [300, 600] as [number, number] };

/** An action, and how it was written. */
export type ScenarioLine = Action & {
  /** Counts from 1. */
  readonly line: number;
  /** The line without its comment. */
  readonly text: string;
  /** The line's first word, after `try`. */
  readonly verb: string;
  /** Set by `try`: the action need not succeed, so nothing waits for the response to its request. */
  readonly isOptional: boolean;
};

export interface Settings {
  readonly clocks: 'shared' | 'separate';
  /** The initial number of voters. */
  readonly nodes: number;
  /** The operations per second of the random clients. */
  readonly rate?: number | undefined;
  readonly seed?: number | undefined;
  /** Each node takes a snapshot whenever it has applied this many entries. */
  readonly compactEvery?: number | undefined;
  /** Set if the nodes are a key-value service: how many of its clerks the lines can name. */
  readonly clerks?: number | undefined;
  /** On how many real clusters the scenario runs. */
  readonly copies?: number | undefined;
}

export interface Scenario extends Settings {
  readonly text: string;
  readonly actions: readonly ScenarioLine[];
  /** How many nodes the lines need besides the initial voters. */
  readonly spares: number;
  /** Whether a line may change several voters at once. */
  readonly changesJointly: boolean;
  /** Whether a line may restart or resume only some of the nodes that one name stood for. */
  readonly endsFaultsPartly: boolean;
}

/** Returns the text of each action, which `scenarioFrom` turns into a scenario again. */
export function linesOf({ actions }: Scenario): string[] {
  return actions.map(({ text }) => text);
}
