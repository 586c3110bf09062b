/** Cards, from which random plans are dealt, and the words in which they are written. */
import type { Random } from '@raft-lab/workloads';
import type { Fault, FaultKind, Step } from './plan.ts';

/** A step of a card, with its time counted from the card's beginning. */
export interface Move extends Omit<Step, 'id'> {
  /** By this name, others of the card can have its nodes as their target, `like:` it. */
  readonly as?: string;
}

/**
 * One fault, or a combination of several that meet. `hard` cards take nodes or
 * majorities away and come one at a time. `soft` ones make links worse and come in a second lane beside them,
 * so that the two meet in every combination without undoing each other. In a third lane the configuration
 * changes.
 */
export interface Card {
  readonly lane: 'hard' | 'soft' | 'membership';
  /** Every kind of fault that it has, the one that it is dealt for first. */
  readonly kinds: readonly [FaultKind, ...FaultKind[]];
  readonly nodesMin: number;
  /** How long it may take until it is in force, beside what a fault takes anyway. */
  readonly beginsWithinMs?: number;
  /** Several faults that belong together, and do without the other lanes' while they last. */
  readonly combination?: Combination;
  /** The present leader loses its place: such a card counts towards the elections that a run must see. */
  readonly deposes: boolean;
  /** Draws its steps, in the order of their times. */
  deal(random: Random): readonly Move[];
}

export interface Combination {
  readonly name: string;
  /** Public issues of implementations that made the mistake which it shows, as in "etcd-io/etcd#13951, 2022". */
  readonly reports: readonly string[];
}

export type Cut = 'close' | 'black-hole' | 'hold';
export type Range = readonly [min: number, max: number];
export const cuts: readonly Cut[] = ['black-hole', 'close', 'hold'];

export const atOnce: Range = [100, 300];
export type Change = Extract<Fault, { kind: 'membership' }>['change'];

/** More than any cluster has followers. */
export const namesMax = 15;
export const everyFollower = `followers:${namesMax}`;

export const isolate = (target: string, cut: Cut): Fault => ({
  kind: 'partition',
  shape: 'isolate',
  target,
  cut,
});
export const slow = (target: string, latencyMs: number, jitterMs = 0): Fault => ({
  kind: 'latency',
  target,
  latencyMs,
  jitterMs,
});
export const changeOf = (change: Change, target: string): Extract<Fault, { kind: 'membership' }> => ({
  kind: 'membership',
  change,
  target,
});
