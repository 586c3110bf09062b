/**
 * Defers commit notifications, the empty appends with which a leader announces a new commit index. Unless a
 * client is waiting for it, a notification is held until the next message to that peer or the next tick. To
 * the core this looks like network delay, and it saves each follower one wake-up per write.
 */
import type { LogIndex, NodeId } from '../core/ids.ts';
import type { Append, Message, Outgoing } from '../core/messages.ts';

export class CommitNotifications {
  /** For each peer, the highest index that its clients are waiting for. */
  readonly #awaited = new Map<NodeId, LogIndex>();
  /** The latest deferred notification for each peer. */
  readonly #waiting = new Map<NodeId, Outgoing>();

  /** Records that a peer forwarded a client command, after which the log ended at `lastIndex`. */
  forwarded(peer: NodeId, lastIndex: LogIndex): void {
    this.#awaited.set(peer, lastIndex);
  }

  /**
   * Returns the messages to send now, plus the deferred notifications for the same peers. Defers the rest.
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
