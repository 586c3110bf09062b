import type { NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { RaftRuleName } from './catalogue.ts';

/**
 * A rule that a node broke. `judge-*.ts` decide that, for every witness alike: the node's own lines, the messages
 * on its links, and the simulator, which sees everything. Each witness brings the facts that it has. A fact that
 * only one of them has is judged where it is heard: the simulator sees a follower take entries that do not fit, and
 * the lines show only that logs differ later.
 */
export interface BrokenRule {
  readonly rule: RaftRuleName;
  /** Goes on after the node's name, as in "led term 3 without entry 2 of term 1". */
  readonly says: string;
}

export type Ruling = BrokenRule | undefined;

/** A line that a node printed. */
export interface Witness {
  readonly node: NodeId;
  readonly event: TraceEvent;
}

/** A witness, and the term that its node was in. */
export interface Statement extends Witness {
  readonly term: number;
}

/** A rule that a node broke, by the lines of the nodes. */
export interface Breach {
  readonly rule: RaftRuleName;
  readonly node: NodeId;
  /** The request whose answer broke it, if it was an answer to a client. */
  readonly operation?: Operation | undefined;
  /** The term in which it was broken: the one clock that all nodes share. */
  readonly term: number;
  /** The node and its mistake, in one sentence. */
  readonly says: string;
  /** The lines that show it. */
  readonly proof: readonly Witness[];
}

/** A rule that a node broke, by the messages between the nodes. */
export interface HeardBreach {
  readonly rule: RaftRuleName;
  readonly node: NodeId;
  readonly timeNs: number;
  /** The node and its message or promise, as a clause. */
  readonly seen: string;
}

/**
 * Takes what a judge found, if it found something.
 * @param by the node, the term in which it broke the rule, and the answer that did
 */
export type Report = (
  broken: BrokenRule | undefined,
  by: Pick<Statement, 'node' | 'term'> & Pick<Breach, 'operation'>,
  proof: readonly Witness[],
) => void;

/** A place in a log as far as it is known. */
export interface KnownPosition {
  readonly index: number;
  readonly term?: number | undefined;
}

export function inWords({ index, term }: KnownPosition): string {
  if (index === 0) return 'no entry';
  return term === undefined ? `entry ${index}` : `entry ${index} of term ${term}`;
}
