/** Fault templates, the building blocks of generated plans, and shorthands for writing them. */
import type { Random } from '@raft-lab/workloads';
import { votersMax, type Fault, type FaultKind, type Step } from '../plan.ts';

/** A step of a template. `afterMs` is relative to the start of the template. */
export interface TemplateStep extends Omit<Step, 'id'> {
  /** A name by which other steps of the template can target this step's nodes, with `like:` or `unlike:`. */
  readonly as?: string;
}

/**
 * A single fault, or a combination of overlapping faults. The schedule has three lanes that run in parallel,
 * and each lane runs one template at a time:
 * - `hard` templates take down nodes or majorities.
 * - `soft` templates degrade links or add load, so they can overlap with hard ones without undoing them.
 * - `membership` templates change the configuration.
 */
export interface FaultTemplate {
  readonly lane: 'hard' | 'soft' | 'membership';
  /** All fault kinds that the template uses. The main one comes first. */
  readonly kinds: readonly [FaultKind, ...FaultKind[]];
  readonly nodesMin: number;
  /** Extra time to reserve in the schedule, because the fault can take this long to become active. */
  readonly beginsWithinMs?: number;
  /**
   * A fixed pause after the template, instead of a random one. If `generate` uses no random numbers either, the
   * template does not change the plans that have no time for it.
   */
  readonly gapMs?: number;
  /** Set if the template combines several faults. No other template is scheduled while it runs. */
  readonly combination?: Combination;
  /**
   * Whether the fault deposes the leader. If so, it adds to the number of elections that a run must observe.
   */
  readonly deposes: boolean;
  /** Generates the steps with random parameters, in chronological order. */
  generate(random: Random): readonly TemplateStep[];
}

export interface Combination {
  readonly name: string;
  /** Public reports of bugs that these faults would expose, such as "etcd-io/etcd#13951, 2022". */
  readonly reports: readonly string[];
}

export type Cut = 'close' | 'black-hole' | 'hold';
export type Range = readonly [min: number, max: number];
export const cuts: readonly Cut[] = ['black-hole', 'close', 'hold'];

export const atOnce: Range = [100, 300];
export type Change = Extract<Fault, { kind: 'membership' }>['change'];

/** No cluster has this many followers, so a fault with this target hits all of them. */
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
