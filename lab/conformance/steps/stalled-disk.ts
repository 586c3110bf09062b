/** The disk of the node takes nothing for a while. Meanwhile the node can promise nothing new. */
import type { NodeId } from '../../formats/history/history.ts';
import { stallMsMax } from '../../formats/plan/plan.ts';
import type { FakeLog } from '../harness/fake-log.ts';
import type { Harness } from '../harness/harness.ts';
import type { Position } from '../../check/invariants/term-log.ts';
import { ProvedMistake } from './proved-mistake.ts';

export class StalledDisk {
  readonly #harness: Harness;
  /** When it stalled, and a term that is later than all before. */
  #since: { readonly atMs: number; readonly term: number } | undefined;
  /** Entries that were made since. */
  #unsaved: Position[] = [];

  constructor(harness: Harness) {
    this.#harness = harness;
  }

  get isStalled(): boolean {
    return this.#since !== undefined;
  }

  stall(): void {
    this.#since = { atMs: this.#harness.time.nowMs, term: this.#harness.peers.newTerm() };
  }

  /** From now on it takes everything again. */
  works(): void {
    this.#since = undefined;
    this.#unsaved = [];
  }

  appended(entry: Position): void {
    if (this.isStalled) this.#unsaved.push(entry);
  }

  /** The node acknowledges this log up to `upTo`. */
  acknowledges(log: FakeLog, upTo: number): void {
    if (this.#unsaved.some(({ index, term }) => index <= upTo && log.termAt(index) === term))
      this.#mustBeOnDisk('acknowledges an entry');
  }

  votes(candidate: NodeId, term: number): void {
    if (this.#since !== undefined && term > this.#since.term) this.#mustBeOnDisk(`votes for ${candidate}`);
  }

  #mustBeOnDisk(says: string): void {
    // Later it may take everything again.
    if (this.#since === undefined || this.#harness.time.nowMs - this.#since.atMs > stallMsMax) return;
    const seen = `n1 ${says} while its disk takes nothing`;
    const expected = 'nothing said before it is on disk';
    this.#harness.judge.breach ??= new ProvedMistake('durable-before-said', expected, seen);
  }
}
