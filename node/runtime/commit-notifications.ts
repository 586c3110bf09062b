/**
 * Defers commit notifications, the empty appends with which a leader announces a new commit index. A
 * notification is held back until the next message to that peer or the next tick, unless a client of that
 * peer is waiting for it. Deferring saves each follower one wake-up per write, and is safe because Raft
 * tolerates delayed messages.
 */
import type { LogIndex, NodeId } from '../core/ids.ts';
import type { Append, Message, Outgoing } from '../core/messages.ts';

export class CommitNotifications {
  /** For each peer, the highest log index whose commit a client of that peer is waiting for. */
  readonly #awaited = new Map<NodeId, LogIndex>();
  /** The latest deferred notification for each peer. */
  readonly #waiting = new Map<NodeId, Outgoing>();

  /**
   * Records that a peer forwarded a client command. `lastIndex` is the log's last index after handling it.
   */
  forwarded(peer: NodeId, lastIndex: LogIndex): void {
    this.#awaited.set(peer, lastIndex);
  }

  /**
   * Holds back the commit notifications in `outgoing` that no client is waiting for, and returns the other
   * messages. A peer that gets one of those messages also gets its deferred notification.
   */
  pass(outgoing: readonly Outgoing[]): readonly Outgoing[] {
    const now: Outgoing[] = [];
    for (const each of outgoing) {
      if (isNotification(each.message) && !this.#isAwaited(each.to, each.message))
        this.#waiting.set(each.to, each);
      else now.push(each);
    }
    if (this.#waiting.size === 0) return now;
    for (const to of new Set(now.map((each) => each.to))) {
      const notification = this.#waiting.get(to);
      this.#waiting.delete(to);
      if (notification !== undefined) now.push(notification);
    }
    return now;
  }

  /** Removes and returns all deferred notifications. */
  takeAll(): readonly Outgoing[] {
    if (this.#waiting.size === 0) return [];
    const all = [...this.#waiting.values()];
    this.#waiting.clear();
    return all;
  }

  #isAwaited(peer: NodeId, { commit }: Append): boolean {
    const upTo = this.#awaited.get(peer);
    if (upTo === undefined) return false;
    if (commit >= upTo) this.#awaited.delete(peer);
    return true;
  }
}

function isNotification(message: Message): message is Append {
  return message.kind === 'append' && message.entries.length === 0;
}
