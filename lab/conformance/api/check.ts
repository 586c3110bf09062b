import type { Feature } from '../../formats/history/features.ts';
import type { Ask } from './asks.ts';
import type { ExaminedNodes } from './examined-nodes.ts';
import type { Exchange } from './exchange.ts';
import type { Expectation } from './expectations.ts';

/** One point of the contract, and how to find out whether a node keeps it. */
export interface Check {
  readonly name: string;
  /** The contract's words, in one sentence. */
  readonly says: string;
  /** The anchor in `docs/contract.md`. */
  readonly section: string;
  /** The change that a node's author usually has to make. */
  readonly hint: string;
  /** Only tried when the node lists this feature. */
  readonly feature?: Feature;
  /** Tried even when not all nodes came up. Every other check finds all nodes running. */
  readonly triesAnyway?: true;
  /**
   * Returns when the node keeps the point. Throws `Mismatch` when it does not, and `NotTriedError` when that
   * cannot be told. Its evidence is every response that it got, unless it returns its own.
   */
  readonly run: (nodes: ExaminedNodes) => Promise<Evidence> | Promise<void> | Evidence;
}

/** What a check has examined, for `conclude`. With no count above zero the check is skipped. */
export interface Evidence {
  readonly counts: Readonly<Record<string, number>>;
  /** The reason for that skip. */
  readonly ifNone?: string;
}

/** Checks of one section of the contract, and what else they have in common. */
export function inSection(
  shared: Pick<Check, 'section' | 'feature' | 'triesAnyway'>,
  checks: readonly Omit<Check, 'section'>[],
): readonly Check[] {
  return checks.map((check) => ({ ...shared, ...check }));
}

/** A request to the leader, and the expected answer. */
export type Probe = readonly [ask: Ask, expected: Expectation];

/**
 * Asks the leader one thing after the other. With an answer that is wrong, the exchange before it is shown.
 * @param calls is given a key that no check has used; keys that begin with it are as new
 */
export const inTurn =
  (calls: (key: string) => readonly Probe[]): Check['run'] =>
  async (nodes) => {
    let earlier: readonly Exchange[] = [];
    for (const [ask, expected] of calls(nodes.freshKey()))
      earlier = [await nodes.expect(ask, expected, earlier)];
  };
