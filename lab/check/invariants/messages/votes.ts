/** Tracks the vote that binds one node in each term. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { Call } from '../../../formats/history/rpc.ts';
import { assert, assertAtMost } from './assert.ts';
import type { RaftMessage } from './citations.ts';

export interface Vote {
  readonly candidate: NodeId;
  readonly incarnation: number;
  /** The response that granted the vote, or the vote request with which the node voted for itself. */
  readonly shownBy: RaftMessage;
}

export interface KnownLeader {
  readonly name: NodeId;
  readonly shownBy: Call;
}

export class Votes {
  readonly #first = new Map<number, Vote & { readonly isForLeader: boolean }>();
  /**
   * The terms in which the node's vote for itself may not be on disk yet. A candidate may request votes while
   * it writes that vote, as etcd/raft does with asynchronous storage. It must finish before it leads or
   * responds to another candidate.
   */
  readonly #unpersistedVotes = new Set<number>();
  /** The sender of the first AppendEntries or InstallSnapshot that the node received in each term. */
  readonly #leaders = new Map<number, KnownLeader>();

  firstIn(term: number): Vote | undefined {
    return this.#first.get(term);
  }

  leaderIn(term: number): KnownLeader | undefined {
    return this.#leaders.get(term);
  }

  hearsLeader(term: number, leader: KnownLeader): void {
    if (!this.#leaders.has(term)) this.#leaders.set(term, leader);
  }

  add(term: number, vote: Vote): void {
    // A grant to the term's known leader need not be the real vote, whose message the same process may send later.
    if (!this.#isOpen(term, vote)) return;
    this.#first.set(term, { ...vote, isForLeader: this.leaderIn(term)?.name === vote.candidate });
    this.#unpersistedVotes.delete(term);
  }

  addOwn(term: number, vote: Vote): void {
    if (!this.#isOpen(term, vote)) return;
    this.add(term, vote);
    this.#unpersistedVotes.add(term);
  }

  persistedOwn(term: number): void {
    this.#unpersistedVotes.delete(term);
  }

  forgetUnpersisted(): void {
    for (const term of this.#unpersistedVotes) this.#first.delete(term);
    this.#unpersistedVotes.clear();
  }

  assertConsistent(term: number, voter: NodeId, incarnation: number): void {
    const first = this.#first.get(term);
    if (this.#unpersistedVotes.has(term)) {
      assert(first?.candidate === voter, 'only a node’s vote for itself is unpersisted');
      assert(first.incarnation === incarnation, 'no unpersisted vote survives a restart');
    }
    if (first === undefined) return;
    assertAtMost(first.incarnation, incarnation, 'no vote is from a future incarnation');
    if (first.isForLeader)
      assert(first.candidate === this.leaderIn(term)?.name, 'a term’s first leader never changes');
  }

  #isOpen(term: number, { incarnation }: Vote): boolean {
    const first = this.#first.get(term);
    return first === undefined || (first.isForLeader && first.incarnation === incarnation);
  }
}
