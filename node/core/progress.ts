/** The leader's view of one peer's log (`tracker.Progress` in etcd). */
import type { Snapshot } from './entry.ts';
import type { LogIndex } from './ids.ts';

interface InFlight {
  readonly lastIndex: LogIndex;
  readonly bytes: number;
}

/**
 * Flow control: the maximum number and total size of unacknowledged appends to one peer. These limits bound
 * the memory and bandwidth that a slow peer can tie up.
 */
const maxInFlightMessages = 64;
const maxInFlightBytes = 2 ** 21;

export class Progress {
  /** The match index: the peer's log is known to match the leader's, and to be persisted, up to here. */
  match: LogIndex = 0;
  /** The next index: the next entry to send. */
  next: LogIndex;
  /**
   * `probe`: send one append at a time until a matching index is found.
   * `replicate`: pipeline appends without waiting for acknowledgements.
   * `snapshot`: the next entry is compacted, so send a snapshot instead.
   */
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /**
   * The heartbeat round during which the outstanding probe or snapshot chunk was sent, or null if none is
   * outstanding. Unused in the `replicate` state.
   */
  awaiting: number | null = null;
  /** The snapshot being sent, and how many bytes the peer has acknowledged. Only in the `snapshot` state. */
  sending: { readonly snapshot: Snapshot; stored: number } | null = null;
  /** The commit index carried by the last append to this peer. */
  sentCommit: LogIndex = 0;
  /** The highest heartbeat round that the peer has acknowledged. */
  ackedRound = 0;
  /** Whether the peer has responded since the leader's last quorum check. */
  active = true;
  /** Whether the peer responded in the interval before the last quorum check. */
  #wasActive = true;
  #inFlight: InFlight[] = [];
  #inFlightBytes = 0;

  constructor(next: LogIndex) {
    this.next = next;
  }

  /** Whether the peer responded in the current or the previous quorum check interval. */
  get isRecentlyActive(): boolean {
    return this.active || this.#wasActive;
  }

  /** Clears `active` after a quorum check, so that the peer must respond again before the next check. */
  startQuorumInterval(): void {
    this.#wasActive = this.active;
    this.active = false;
  }

  /** Whether another append may be sent now. */
  get open(): boolean {
    return this.state !== 'replicate'
      ? this.awaiting === null
      : this.#inFlight.length < maxInFlightMessages && this.#inFlightBytes < maxInFlightBytes;
  }

  /** Records that an append ending at `lastIndex` was sent during heartbeat round `round`. */
  sent(lastIndex: LogIndex, bytes: number, round: number): void {
    if (this.state === 'probe') {
      this.awaiting = round;
      return;
    }
    if (lastIndex < this.next) return;
    this.next = lastIndex + 1;
    this.#inFlight.push({ lastIndex, bytes });
    this.#inFlightBytes += bytes;
  }

  /** Records that the peer's log matches up to `matched`. Returns whether the match index advanced. */
  matched(matched: LogIndex): boolean {
    const advanced = matched > this.match;
    this.match = Math.max(this.match, matched);
    this.next = Math.max(this.next, this.match + 1);
    for (let first = this.#inFlight[0]; first !== undefined; first = this.#inFlight[0]) {
      if (first.lastIndex > matched) break;
      this.#inFlight.shift();
      this.#inFlightBytes -= first.bytes;
    }
    return advanced;
  }

  probe(next: LogIndex): void {
    this.state = 'probe';
    this.next = Math.max(next, this.match + 1);
    this.awaiting = null;
    this.sending = null;
    this.#inFlight = [];
    this.#inFlightBytes = 0;
  }

  replicate(): void {
    this.probe(this.match + 1);
    this.state = 'replicate';
  }

  beginSnapshot(snapshot: Snapshot): void {
    this.probe(snapshot.base.index + 1);
    this.state = 'snapshot';
    this.sending = { snapshot, stored: 0 };
  }

  /** Resets the match index after the peer restarted, and probes its log again. */
  restarted(next: LogIndex): void {
    this.match = 0;
    this.probe(next);
  }
}
