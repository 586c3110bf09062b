/** Fault templates, the building blocks of generated plans, and shorthands for writing them. */
import type { Random } from '@raft-lab/workloads';
import type { Fault, FaultKind, Step } from '../plan.ts';

/** A step of a template. `afterMs` is relative to the start of the template. */
export interface TemplateStep extends Omit<Step, 'id'> {
  /** A name by which other steps of the template can target this step's nodes, with `like:` or `unlike:`. */
  readonly as?: string;
}

/**
 * A single fault, or a combination of overlapping faults. Templates are scheduled in three parallel lanes,
 * one at a time in each. `hard` templates take down nodes or majorities. `soft` templates degrade links or
 * add load, and so overlap with hard ones without undoing them. `membership` templates change the
 * configuration.
 */
export interface FaultTemplate {
  readonly lane: 'hard' | 'soft' | 'membership';
  /** All fault kinds that the template uses. The main one comes first. */
  readonly kinds: readonly [FaultKind, ...FaultKind[]];
  readonly nodesMin: number;
  /** Extra time to reserve because the fault may be slow to become active. */
  readonly beginsWithinMs?: number;
  /** Set for a combination. No other lane injects faults while a combination is running. */
  readonly combination?: Combination;
  /** The fault deposes the current leader, and so counts towards the elections that a run must observe. */
  readonly deposes: boolean;
  /** Generates the steps with random parameters, in chronological order. */
  generate(random: Random): readonly TemplateStep[];
}

export interface Combination {
  readonly name: string;
  /** Public bug reports of the kind that the combination exposes, such as "etcd-io/etcd#13951, 2022". */
  readonly reports: readonly string[];
}

export type Cut = 'close' | 'black-hole' | 'hold';
export type Range = readonly [min: number, max: number];
export const cuts: readonly Cut[] = ['black-hole', 'close', 'hold'];

export const atOnce: Range = [100, 300];
export type Change = Extract<Fault, { kind: 'membership' }>['change'];

/** The maximum number of voters. It exceeds the number of followers in any cluster. */
export const votersMax = 15;
export const everyFollower = `followers:${votersMax}`;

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
