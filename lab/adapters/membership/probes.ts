/** Learns from ordinary operations how far a membership change has got. The history omits these operations. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Adapter, AdapterStatus, NodeHandle } from '../adapter.ts';
import { withinLimit } from '../within-limit.ts';

export type ProbedAdapter = Pick<Adapter, 'read' | 'write' | 'status'>;
export type HandleOf = (node: NodeId, timeoutMs: number) => NodeHandle;

const markerKey = 'labmembers0';
/** One node that hangs must not use up a change's time. A write gets more, because it may wait for an election. */
const limitsMs = { write: 3_000, read: 1_000 };

export class ChangeProbes {
  readonly #adapter: ProbedAdapter;
  readonly #handleOf: HandleOf;
  #marker = 0;
  #hasJoinerNamedLeader = false;

  constructor(adapter: ProbedAdapter, handleOf: HandleOf) {
    this.#adapter = adapter;
    this.#handleOf = handleOf;
  }

  /** Chooses a value that no node has yet, not even one that returns with its data. */
  renewMarker(): void {
    this.#marker += 1;
  }

  /** Commits a write through the node, and with it all earlier entries of its leader. */
  barrier({ id, leftMs }: NodeHandle): Promise<void> {
    const node = this.#handleOf(id, Math.min(leftMs, limitsMs.write));
    return withinLimit(node, this.#adapter.write(node, markerKey, `m${this.#marker}`));
  }

  /** Returns whether the node serves the latest barrier's value, or undefined if it serves no read. */
  async hasMarker(id: NodeId): Promise<boolean | undefined> {
    const node = this.#handleOf(id, limitsMs.read);
    try {
      return (await withinLimit(node, this.#adapter.read(node, markerKey))) === `m${this.#marker}`;
    } catch {
      return undefined;
    }
  }

  /** Returns whether a leader has contacted the joiner, or undefined if the adapter cannot show that. */
  async isReached(joiner: NodeId, leader: NodeId, isLearner: boolean): Promise<boolean | undefined> {
    const [own, leaders] = await Promise.all([this.#status(joiner), this.#status(leader)]);
    if (own !== undefined && ![joiner, ''].includes(own.leader ?? ''))
      return (this.#hasJoinerNamedLeader = true);
    const hasMarker = await this.hasMarker(joiner);
    if (hasMarker !== undefined) return hasMarker;
    if (own === undefined || leaders === undefined) return false;
    // A new node may lead a cluster of its own until it is added.
    if (own.role === 'leader' || own.role === 'candidate') return false;
    // A learner of etcd names no leader and serves no read.
    if (leaders.term !== undefined && own.term === leaders.term) return true;
    if (own.appliedIndex !== undefined) return own.appliedIndex > 0;
    // In dqlite, only a voter names the leader.
    if (isLearner && own.term === undefined && !this.#hasJoinerNamedLeader) return undefined;
    return (leaders.term ?? leaders.leader ?? '') === '' ? undefined : false;
  }

  async #status(id: NodeId): Promise<AdapterStatus | undefined> {
    if (this.#adapter.status === undefined) return {};
    const node = this.#handleOf(id, limitsMs.read);
    return withinLimit(node, this.#adapter.status(node)).catch(() => undefined);
  }
}
