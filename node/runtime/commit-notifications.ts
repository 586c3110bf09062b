/**
 * Defers commit notifications. A commit notification is an empty append that tells a follower the new commit
 * index. It is sent at once if a client of that follower is waiting for the commit. Otherwise it goes out
 * with the next message to that follower, or on the next tick.
 *
 * Deferring saves each follower one wake-up per write, and is safe because Raft tolerates delayed messages.
 */
import type { LogIndex, NodeId } from '../core/ids.ts';
import type { Append, Message, Outgoing } from '../core/messages.ts';

export class CommitNotifications {
  /**
   * The log index that each peer is waiting to see committed. The peer forwarded a client command, and cannot
   * respond to the client until then.
   */
  readonly #awaited = new Map<NodeId, LogIndex>();
  /** The latest deferred notification for each peer. */
  readonly #waiting = new Map<NodeId, Outgoing>();

  /**
   * Records that a peer forwarded a client command. `lastIndex` is the leader's last log index after it has
   * handled the command.
   */
  forwarded(peer: NodeId, lastIndex: LogIndex): void {
    this.#awaited.set(peer, lastIndex);
  }

  /**
   * Returns the messages to send now. A commit notification in `outgoing` is held back if no client is
   * waiting for it. A held notification is released as soon as another message goes to the same peer.
   */
  pass(outgoing: readonly Outgoing[]): readonly Outgoing[] {
    if (outgoing.length === 0) return outgoing;
    const now: Outgoing[] = [];
    for (const each of outgoing) {
      if (isNotification(each.message) && !this.#isAwaited(each.to, each.message))
        this.#waiting.set(each.to, each);
      else now.push(each);
    }
    if (this.#waiting.size === 0) return now;
    for (const { to } of [...now]) {
      const notification = this.#waiting.get(to);
      if (notification === undefined) continue;
      this.#waiting.delete(to);
      now.push(notification);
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
