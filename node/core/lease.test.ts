import { describe, expect, test } from '@jest/globals';
import { votersOnly } from './configuration.ts';
import type { Input } from './effects.ts';
import type { Message } from './messages.ts';
import { Raft } from './raft.ts';
import { raftRules } from './rules.ts';

const leaseMs = 80;
const timing = { heartbeatTicks: 2, electionTicksMin: 10, electionTicksMax: 20, catchUpTicks: 40 };

/** Node n1 of a three-node cluster, with a manual clock and a disk that completes writes immediately. */
class Node {
  readonly raft: Raft;
  nowMs = 1_000;

  constructor(lease: number) {
    this.raft = new Raft({
      id: 'n1',
      incarnation: 1,
      timing,
      keptEntries: 0,
      leaseMs: lease,
      recovered: {
        hardState: { term: 0, votedFor: null, commit: 0 },
        base: { index: 0, term: 0 },
        entries: [],
        configuration: votersOnly(['n1', 'n2', 'n3']),
        snapshot: null,
      },
      rules: raftRules,
      random: () => 0.5,
    });
  }

  /**
   * Passes one input to the node and completes the resulting disk writes. Returns the messages that the node
   * sent and the reads that it may now serve.
   */
  act(input: Input): { sent: Message[]; reads: readonly number[] } {
    this.raft.step(input, this.nowMs);
    const sent: Message[] = [];
    let reads: readonly number[] = [];
    for (;;) {
      const effects = this.raft.takeEffects();
      const { append, send } = effects;
      sent.push(...send.map(({ message }) => message), ...(append?.then ?? []).map(({ message }) => message));
      reads = [...reads, ...effects.reads];
      if (append === null) return { sent, reads };
      this.raft.step({ kind: 'persisted', sequence: append.sequence }, this.nowMs);
    }
  }

  tick(): Message[] {
    return this.act({ kind: 'tick', missed: 0 }).sent;
  }

  receive(message: Message, from = 'n2'): Message[] {
    return this.act({ kind: 'message', from, message }).sent;
  }

  read(request: number): readonly number[] {
    return this.act({ kind: 'read', request }).reads;
  }

  /** Wins an election with n2's vote. n2 then acknowledges the no-op entry and one heartbeat. */
  lead(): void {
    for (let left = timing.electionTicksMax; left > 0; left -= 1) this.tick();
    const committed = { index: 0, term: 0 };
    this.receive({ kind: 'vote', term: 1, voterTerm: 0, pre: true, granted: true, committed });
    this.receive({ kind: 'vote', term: 1, voterTerm: 1, pre: false, granted: true, committed });
    this.receive({ kind: 'append-ack', term: 1, matched: 1 });
    this.heartbeat(true);
  }

  /** Triggers a heartbeat round, which n2 acknowledges if `acknowledged` is true. */
  heartbeat(acknowledged: boolean): void {
    const beats = [...this.tick(), ...this.tick()].filter(({ kind }) => kind === 'heartbeat');
    const beat = beats[0];
    if (beat?.kind !== 'heartbeat') throw new Error('expected a heartbeat');
    if (!acknowledged) return;
    this.receive({ kind: 'heartbeat-ack', term: 1, round: beat.round, matched: 1, missing: false });
  }
}

const voteRequest = (changes: { transfer?: boolean; pre?: boolean } = {}): Message => ({
  kind: 'vote-request',
  term: 1,
  pre: false,
  last: { index: 0, term: 0 },
  committed: { index: 0, term: 0 },
  transfer: false,
  ...changes,
});
const granted = (sent: readonly Message[]): boolean =>
  sent.some((message) => message.kind === 'vote' && message.granted);

describe('a leader with a lease', () => {
  test('serves reads immediately until the lease expires', () => {
    const node = new Node(leaseMs);
    node.lead();
    node.nowMs += leaseMs - 1;
    expect(node.read(1)).toEqual([1]);
    node.nowMs += 1;
    expect(node.read(2)).toEqual([]);
  });

  test('does not extend the lease with a heartbeat that no quorum acknowledged', () => {
    const node = new Node(leaseMs);
    node.lead();
    node.nowMs += leaseMs - 1;
    node.heartbeat(false);
    node.nowMs += 1;
    expect(node.read(1)).toEqual([]);
  });

  test('has no lease for the rest of a term in which it started a leadership transfer', () => {
    const node = new Node(leaseMs);
    node.lead();
    expect(node.read(1)).toEqual([1]);
    const sent = node.act({ kind: 'transfer', to: 'n2' }).sent;
    expect(sent.map(({ kind }) => kind)).toContain('timeout-now');
    for (let left = timing.electionTicksMax; left > 0; left -= 2) node.heartbeat(true);
    expect(node.raft.status.role).toBe('leader');
    expect(node.read(2)).toEqual([]);
  });

  test('confirms every read with a quorum when leases are off', () => {
    const node = new Node(0);
    node.lead();
    expect(node.read(1)).toEqual([]);
  });
});

describe('a voter with leases', () => {
  test('refuses votes for one election timeout after a restart, except in a leadership transfer', () => {
    const node = new Node(leaseMs);
    expect(granted(node.receive(voteRequest()))).toBe(false);
    for (let left = timing.electionTicksMin; left > 0; left -= 1) node.tick();
    expect(granted(node.receive(voteRequest()))).toBe(true);
    expect(granted(new Node(leaseMs).receive(voteRequest({ transfer: true })))).toBe(true);
    expect(granted(new Node(0).receive(voteRequest()))).toBe(true);
  });

  test("honours the lease of an earlier term's leader", () => {
    const node = new Node(leaseMs);
    for (let left = timing.electionTicksMin; left > 0; left -= 1) node.tick();
    const heartbeat = {
      kind: 'heartbeat',
      term: 1,
      round: 1,
      commit: 0,
      sent: { index: 0, term: 0 },
    } as const;
    node.receive(heartbeat, 'n3');
    node.receive({ kind: 'stale', term: 2 });
    expect(node.raft.status.term).toBe(2);
    expect(granted(node.receive({ ...voteRequest(), term: 2 }))).toBe(false);
    for (let left = timing.electionTicksMin; left > 0; left -= 1) node.tick();
    expect(granted(node.receive({ ...voteRequest(), term: 2 }))).toBe(true);
  });
});
