/** Directed links between the nodes of a cluster, and between clients and nodes, and their faults. */
import type { LinkRule } from '../../formats/history/history.ts';

export type { LinkRule };

/** One end of a link: a node's name, or `clients` for all the lab's clients. */
export type LinkEnd = string;

/** The bytes that travel from `from` to `to`, whichever side dialled the connection. */
export interface Flow {
  readonly from: LinkEnd;
  readonly to: LinkEnd;
}

/**
 * The three ways to cut a link. `close` closes connections. `black-hole` drops all bytes while the cut lasts.
 * `hold` buffers the bytes and delivers them in order when the cut is lifted, which is the only way for a
 * stale RPC to arrive over TCP.
 */
export type CutKind = 'close' | 'black-hole' | 'hold';

export type LinkEffect = LinkRule['effect'];
/** A fault that targets a single message on any of the fault's flows. */
export type MessageEffect = Extract<LinkEffect, { kind: 'message' }>;

/**
 * Injects faults into the links of a cluster. Faults with different names add up, and lifting one leaves the
 * others active.
 */
export interface Links {
  /** Injects `rules` as the fault `name`. Resolves when all of them are active. */
  impose(name: string, rules: readonly LinkRule[]): Promise<void>;
  /**
   * Moves the fault `name` to other flows. It is added to the new flows before it is removed from the old
   * ones. Flows in both sets are not touched.
   */
  move(name: string, rules: readonly LinkRule[]): Promise<void>;
  /**
   * Lifts the fault `name`, and resolves when none of its rules is active. Rejects if the name is unknown.
   */
  lift(name: string): Promise<void>;
  /**
   * Whether the message fault `name` has hit its target message. Links that cannot parse messages omit this
   * method and reject message faults.
   */
  hasMet?(name: string): Promise<boolean>;
  reset(): Promise<void>;
}
