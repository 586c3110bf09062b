/** A peer that leads as the paper says: it finds the last entry that the node shares with it, and sends the rest. */
import type { Answer, AppendEntries, LogEntry } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { endOf } from '../harness/calls.ts';
import { inBackground } from '../harness/outcome.ts';
import type { FakeLog } from '../harness/fake-log.ts';
import type { FakePeers } from '../harness/peers.ts';
import { heartbeatMs } from '../harness/settings.ts';
import type { Harness } from '../harness/harness.ts';
import { ProvedMistake } from './proved-mistake.ts';
import type { StalledDisk } from './stalled-disk.ts';

const answerMs = 1_000;
/** More than the halvings of a log that a test can make. */
const triesMax = 20;

/** The other peers, as far as a leader needs them. */
interface Electorate {
  readonly harness: Harness;
  readonly disk: StalledDisk;
  readonly call: FakePeers['call'];
  /** Whether a leader sends entries that the node has, and an append arrives once more after the next one. */
  readonly echoes: boolean;
  /** Whether messages of a peer arrive at the node. */
  isConnected(peer: NodeId): boolean;
  /** The node is in a later term, so that this peer leads no more. */
  deposed(leader: RightLeader, term: number): void;
}

export class RightLeader {
  readonly name: NodeId;
  readonly term: number;
  readonly log: FakeLog;
  /** Up to here the node has this log, as it said in this term. */
  matched = 0;
  commit = 0;
  isOver = false;
  /** Whether the node was started again since it acknowledged an entry. */
  hasRestarted = false;
  readonly #peers: Electorate;
  #next: number;
  #installing: Promise<Answer | undefined> | undefined;
  #lastAppend: AppendEntries | undefined;

  constructor(peers: Electorate, name: NodeId, term: number) {
    this.#peers = peers;
    this.name = name;
    this.term = term;
    this.log = peers.harness.peers.follower(name).log.copy();
    // A leader may begin at any place: the refusals of the node lead it back.
    const { base, last } = this.log;
    this.#next = peers.echoes ? Math.max(base.index, Math.ceil(last.index / 2)) + 1 : last.index + 1;
    this.#beat().catch(inBackground);
  }

  /** Whether the node has all of its log. */
  get hasSentAll(): boolean {
    return this.matched >= this.log.last.index;
  }

  /** Whether all of its log is committed, and the node has it. */
  get hasCommittedAll(): boolean {
    return this.hasSentAll && this.commit >= this.log.last.index;
  }

  /** @returns the index of the entry */
  append(entry: LogEntry): number {
    const { index } = this.log.last;
    this.log.put(index, [{ ...entry, term: this.term }]);
    return index + 1;
  }

  /** Sends until the node has the whole log, or does not answer. */
  async bringUpToDate(): Promise<void> {
    for (let tries = 0; tries < triesMax && !this.isOver; tries += 1) {
      if (this.hasSentAll || (await this.#send()) === undefined) return;
    }
  }

  /** Without entries it is a heartbeat. The node learns from it what is committed. */
  beat(): Promise<Answer | undefined> {
    return this.#send(0);
  }

  /** Says no more than that it leads. Some libraries have a form of their own for that, and take it in another way. */
  async show(): Promise<void> {
    const answer = await this.#peers.call(this.name, this.#appendOf(this.matched, 0), answerMs, true);
    if (answer !== undefined && answer.term > this.term) this.#peers.deposed(this, answer.term);
  }

  /** Sends `count` of the entries that follow on `previous`, whatever the node has. */
  repeat(previous: number, count: number): Promise<Answer | undefined> {
    return this.#peers.call(this.name, this.#appendOf(previous, count), answerMs);
  }

  async #send(count = Infinity): Promise<Answer | undefined> {
    const previous = this.#next - 1;
    if (this.log.termAt(previous) === undefined) return this.install();
    const call = this.#appendOf(previous, count);
    const isKnown = previous <= this.matched;
    const answer = await this.#peers.call(this.name, call, answerMs);
    const { echoes } = this.#peers;
    if (echoes && this.#lastAppend !== undefined)
      await this.#peers.call(this.name, this.#lastAppend, answerMs);
    this.#lastAppend = call;
    if (answer === undefined) return undefined;
    if (answer.term > this.term) this.#peers.deposed(this, answer.term);
    if (answer.term !== this.term) return answer;
    if (answer.success === true) {
      const upTo = Math.min(answer.matchIndex ?? endOf(call), this.log.last.index);
      this.#peers.disk.acknowledges(this.log, upTo);
      this.matched = Math.max(this.matched, upTo);
      this.#next = Math.max(this.#next, this.matched + 1);
    } else if (answer.success === false && isKnown) this.#refusesAfter(previous);
    else if (answer.success === false && this.#next === previous + 1) this.#stepBack(previous);
    return answer;
  }

  #refusesAfter(index: number): void {
    const isForgotten = this.hasRestarted && index > 0;
    const when = isForgotten ? 'before it was started again' : 'in this term';
    const seen =
      index === 0
        ? 'n1 refuses the entries of its leader from the first one on'
        : `n1 refuses what follows entry ${index}, which it has acknowledged ${when}`;
    const rule = isForgotten ? 'log-remembered' : 'log-matching';
    const expected = 'the entries of its leader behind those that it has';
    this.#peers.harness.judge.breach ??= new ProvedMistake(rule, expected, seen);
  }

  /** Tries a place halfway, and the one behind a snapshot before the snapshot itself. */
  #stepBack(previous: number): void {
    const half = Math.ceil(previous / 2);
    const base = this.log.base.index;
    this.#next = Math.max(this.matched + 1, previous > base ? Math.max(half, base + 1) : half);
  }

  /** The snapshot of the leader, for a node that lacks entries which the peers have discarded. */
  async install(): Promise<Answer | undefined> {
    const { installed } = this.#peers.harness.peers.follower(this.name);
    if (installed === undefined) return undefined;
    this.#installing ??= this.#peers.call(this.name, { ...installed, term: this.term }, answerMs);
    const answer = await this.#installing;
    this.#installing = undefined;
    if (answer?.term !== this.term || answer.nextOffset !== undefined) return answer;
    this.matched = Math.max(this.matched, installed.lastIncludedIndex);
    this.#next = this.matched + 1;
    return answer;
  }

  #appendOf(previous: number, count: number): AppendEntries {
    return this.log.appendOf(this.term, previous, count, this.commit);
  }

  async #beat(): Promise<void> {
    while (!this.isOver) {
      if (this.#peers.isConnected(this.name)) this.show().catch(inBackground);
      await this.#peers.harness.time.wait(heartbeatMs);
    }
  }
}
