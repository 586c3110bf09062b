/** Directed links between the nodes of a cluster, and between clients and nodes, and their faults. */
import type { LinkRule } from '../../formats/history/history.ts';

export type { LinkRule };

/** One end of a link: a node by its name, or `clients`, the lab's clients taken together. */
export type LinkEnd = string;

/** The bytes that travel from `from` to `to`, whichever side dialled the connection. */
export interface Flow {
  readonly from: LinkEnd;
  readonly to: LinkEnd;
}

/**
 * The three kinds of a cut. `close` ends connections. `black-hole` loses the bytes sent while it lasts.
 * `hold` keeps them back and delivers them, late and in order, when it is lifted: the only way for a stale
 * RPC to arrive over TCP.
 */
export type CutKind = 'close' | 'black-hole' | 'hold';

export type LinkEffect = LinkRule['effect'];
/** Strikes one message, of all that pass on the flows of its imposition. */
export type MessageEffect = Extract<LinkEffect, { kind: 'message' }>;

/**
 * The links of a cluster. Rules under different names add up; lifting one name leaves the others in force.
 */
export interface Links {
  /** Puts `rules` in force under `name`; resolves when all of them are. */
  impose(name: string, rules: readonly LinkRule[]): Promise<void>;
  /**
   * Moves the fault `name` to other flows: first it strikes the new ones, then it leaves the others. Flows
   * that are in both are left alone.
   */
  move(name: string, rules: readonly LinkRule[]): Promise<void>;
  /** Lifts the rules of `name`; resolves when none of them is in force. Unknown names are an error. */
  lift(name: string): Promise<void>;
  /**
   * Whether the message came that is to be struck under `name`. Links that cannot tell messages apart lack this, and refuse
   * to have any struck.
   */
  hasMet?(name: string): Promise<boolean>;
  reset(): Promise<void>;
}
