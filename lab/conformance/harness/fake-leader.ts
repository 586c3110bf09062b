/** A peer that leads: it keeps the node quiet by heartbeats, and sends the entries that a question wants. */
import type { Answer, LogEntry } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { entryFor } from './commands.ts';
import { describeResponse } from './transcript.ts';
import { RuleBreach, inBackground, NotSetUp } from './outcome.ts';
import type { FakeLog } from './fake-log.ts';
import type { SceneBasics, FakePeers } from './peers.ts';
import { heartbeatMs } from './settings.ts';

type Surroundings = SceneBasics & { readonly peers: FakePeers };

/** In one append, unless a single entry is longer. */
const partBytesMax = 2 ** 18;

export class FakeLeader {
  readonly name: NodeId;
  readonly term: number;
  readonly log: FakeLog;
  readonly #harness: Surroundings;
  /** Up to here the node has this log, as far as it said. */
  #matched = 0;
  #commit = 0;
  #isOver = false;
  /** When it sent heartbeats. */
  readonly #beatsMs: number[] = [];

  constructor(harness: Surroundings, name: NodeId, term: number, log: FakeLog) {
    this.#harness = harness;
    this.name = name;
    this.term = term;
    this.log = log;
    this.#beat().catch(inBackground);
  }

  get lastIndex(): number {
    return this.log.last.index;
  }

  stop(): void {
    this.#isOver = true;
  }

  /** Whether two heartbeats lay further apart than `ms` within some time. On a busy machine the lab itself is late. */
  wasSilentFor(ms: number, { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number }): boolean {
    return this.#beatsMs.some((beatMs, at) => {
      const beforeMs = this.#beatsMs[at - 1] ?? beatMs;
      return beatMs - beforeMs > ms && beatMs > fromMs && beforeMs < toMs;
    });
  }

  /** Appends entries to its log and to those of the other peers, and sends the node nothing yet. */
  append(...entries: readonly LogEntry[]): this {
    const { lastIndex } = this;
    const { peers } = this.#harness;
    for (const peer of peers.voters) peers.follower(peer).log.put(lastIndex, entries);
    this.log.put(lastIndex, entries);
    return this;
  }

  /** Appends writes of `values` to one register, in the same way. */
  write(key: string, ...values: readonly string[]): this {
    return this.append(...values.map((value) => entryFor(this.#harness.commands, this.term, { key, value })));
  }

  /** Appends the write of x = once that a client has sent as its request c1/1. */
  writeOnce(): this {
    return this.append(
      entryFor(this.#harness.commands, this.term, { key: 'x', value: 'once', request: 'c1/1' }),
    );
  }

  /** The node gets the whole log, and hears with its entries that all of them are committed. */
  replicateCommitted(): Promise<this> {
    return this.replicate(this.lastIndex);
  }

  /** As `replicateCommitted`. The node hears it a second time, without the entries. */
  async commit(): Promise<this> {
    await this.replicateCommitted();
    return this.replicateCommitted();
  }

  /**
   * The node gets the whole log, and hears that all of it up to `commit` is committed.
   * Throws `NotSetUp` if it does not take it.
   */
  async replicate(commit = 0): Promise<this> {
    this.#commit = Math.max(this.#commit, commit);
    const upTo = this.lastIndex;
    // A node may take a part of the entries, and says so.
    const taken = await this.#harness.time.repeated(
      () => this.#take(upTo),
      (end) => end >= upTo,
    );
    if (taken < upTo)
      throw new NotSetUp(
        `n1 takes the entries of its leader ${this.name} up to ${upTo}`,
        `it acknowledges those up to ${taken}`,
        'takes-entries',
      );
    return this;
  }

  /** Sends entries that the node lacks, and returns the last one that it has now. */
  async #take(upTo: number): Promise<number> {
    const matched = this.#matched;
    const end = this.#endOfPart(matched, upTo);
    const { matchIndex = end } = await this.agree(matched, end);
    this.#matched = Math.max(matched, Math.min(end, matchIndex));
    return this.#matched;
  }

  /** A slow node that got megabytes at once would get them again before it has answered, and again. */
  #endOfPart(previous: number, upTo: number): number {
    let bytes = 0;
    const fitting = this.log.since(previous + 1).findIndex((entry) => {
      bytes += JSON.stringify(entry).length;
      return bytes > partBytesMax;
    });
    return fitting < 0 ? upTo : Math.min(upTo, previous + Math.max(1, fitting));
  }

  /** As `ask`. The node has the entry `previous` of this leader, so that it must not refuse what follows. */
  async agree(previous: number, upTo?: number): Promise<Answer> {
    const answer = await this.ask(previous, upTo);
    if (answer.success === true) return answer;
    const place =
      previous === 0 ? 'from the first one on' : `after entry ${previous}, which it has acknowledged`;
    throw new RuleBreach(
      `the entries of its leader ${this.name}, ${place}`,
      `n1 refuses them: it answers ${describeResponse(answer)}`,
      'log-matching',
    );
  }

  /** The node has this log up to `index` by other means, for example by a snapshot. */
  knows(index: number): void {
    this.#matched = index;
  }

  /**
   * Sends the entries behind `previous` up to `upTo` until the node answers in this term. Throws `NotSetUp` if it is
   * silent for long, or in a later term.
   */
  async ask(previous: number, upTo = this.lastIndex): Promise<Answer> {
    const answer = await this.#harness.time.repeated(() => this.send(previous, upTo));
    this.#harness.judge.throwBreach();
    if (answer?.term === this.term) return answer;
    const step = `n1 answers its leader ${this.name}`;
    if (answer !== undefined) throw new NotSetUp(step, `it answered ${describeResponse(answer)}`);
    throw new NotSetUp(step, `it did not for ${this.#harness.time.patienceMs} ms`, 'takes-entries');
  }

  /** Sends the entries behind `previous` up to `upTo`, and returns any answer. */
  send(
    previous: number,
    upTo = this.lastIndex,
    commit = this.#commit,
    isHeartbeat = false,
  ): Promise<Answer | undefined> {
    const call = this.log.appendOf(this.term, previous, upTo - previous, commit);
    return this.#harness.peers.call(this.name, call, undefined, isHeartbeat);
  }

  async #beat(): Promise<void> {
    while (!this.#isOver) {
      this.#beatsMs.push(this.#harness.time.nowMs);
      const matchIndex = this.#matched;
      this.send(matchIndex, matchIndex, Math.min(this.#commit, matchIndex), true).catch(inBackground);
      await this.#harness.time.wait(heartbeatMs);
    }
  }
}
