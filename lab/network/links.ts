/**
 * The interface for injecting faults into the directed links between nodes, and between clients and nodes.
 */
import type { LinkRule } from '../formats/history/history.ts';
import type { MessageLine } from '../formats/history/messages.ts';

export type { LinkRule };

/** One end of a link: a node's name, or `clients` for all the lab's clients. */
export type LinkEnd = string;

/**
 * One direction of traffic: the bytes that travel from `from` to `to`, whichever side opened the connection.
 */
export interface Flow {
  readonly from: LinkEnd;
  readonly to: LinkEnd;
}

/**
 * The three ways to cut a link. `close` closes connections. `black-hole` drops all bytes while the cut lasts.
 * `hold` buffers the bytes and delivers them in order when the cut ends. TCP never reorders bytes, so `hold`
 * is the only cut after which a node receives stale RPCs.
 */
export type CutKind = 'close' | 'black-hole' | 'hold';

export type LinkEffect = LinkRule['effect'];
/** The effect of a fault that targets a single message instead of all traffic on a link. */
export type MessageEffect = Extract<LinkEffect, { kind: 'message' }>;

/**
 * Returns true if the message triggers a step. A simulator then lets pending promises run before its next event,
 * so that the fault takes effect at the same instant, with the message still in flight.
 */
export type MessageListener = (line: MessageLine) => boolean;

/** An amount of traffic on some flows together. A chunk is what one read from a socket returns. */
export interface TrafficGoal {
  readonly flows: readonly Flow[];
  readonly bytes: number;
  readonly chunks: number;
}

/**
 * Injects faults into the links of a cluster. Several faults can be active at once, each under its own name.
 * Lifting (ending) one fault leaves the others active.
 */
export interface Links {
  /** Injects `rules` as the fault `name`. Resolves when all of them are active. */
  impose(name: string, rules: readonly LinkRule[]): Promise<void>;
  /**
   * Replaces the rules of the active fault `name`, so that it affects different flows. The fault is added to
   * the new flows before it is removed from the old ones. Flows that are both old and new are not touched.
   */
  move(name: string, rules: readonly LinkRule[]): Promise<void>;
  /**
   * Lifts the fault `name`, and resolves when none of its rules is active. Rejects if the name is unknown.
   */
  lift(name: string): Promise<void>;
  /**
   * Whether the fault `name` has hit anything yet. Applies only to faults on single messages or connections.
   * Implementations that cannot parse messages omit this method and reject such faults.
   */
  hasMet?(name: string): Promise<boolean>;
  /**
   * Passes every message between nodes to `listener` from now on, in order, as soon as possible after it is sent.
   * Without this method, triggered steps begin when their time runs out.
   */
  onMessage?(listener: MessageListener): Promise<void>;
  /** Whether `impose` takes the effect `held-connection`. */
  readonly holdsConnections?: boolean;
  /** Resolves with the flow whose chunk reaches the goal, as soon as it is sent, or with undefined at the signal. */
  readonly nextTraffic?: ((goal: TrafficGoal, signal: AbortSignal) => Promise<Flow | undefined>) | undefined;
  reset(): Promise<void>;
}
