/** Checks that the node acknowledges no new entry and grants no new vote while its disk is stalled. */
import { checkPersistedBeforeSent } from '../../check/invariants/rules/durability.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse } from '../../formats/history/rpc.ts';
import { stallMsMax } from '../../formats/plan/plan.ts';
import type { FakeLog } from '../harness/fake-log.ts';
import type { Harness } from '../harness/harness.ts';
import type { Position } from '../../check/invariants/term-log.ts';
import { errorFor } from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';

export class StalledDisk {
  readonly #harness: Harness;
  /**
   * Set while the disk is stalled. `atMs` is when the stall began, and `term` is higher than any term used
   * until then.
   */
  #since: { readonly atMs: number; readonly term: number } | undefined;
  /** The entries that were created during the stall, which the node therefore cannot have persisted. */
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

  resume(): void {
    this.#since = undefined;
    this.#unsaved = [];
  }

  onAppended(entry: Position): void {
    if (this.isStalled) this.#unsaved.push(entry);
  }

  /** Called when the node acknowledges `log` up to index `upTo`. */
  onAcknowledged(log: FakeLog, upTo: number, response: RpcResponse): void {
    if (this.#unsaved.some(({ index, term }) => index <= upTo && log.termAt(index) === term))
      this.#mustBeOnDisk('acknowledged an entry', response);
  }

  onVote(candidate: NodeId, term: number, response: RpcResponse): void {
    if (this.#since !== undefined && term > this.#since.term)
      this.#mustBeOnDisk(`voted for ${candidate}`, response);
  }

  #mustBeOnDisk(action: string, response: RpcResponse): void {
    // A disk stall may end by itself after `stallMsMax`, so a later response proves nothing.
    if (this.#since === undefined || this.#harness.time.nowMs - this.#since.atMs > stallMsMax) return;
    const found = checkPersistedBeforeSent(realNode, { kind: 'stalled-disk', action });
    const expected = 'no response before the state is on disk';
    this.#harness.judge.violation ??= errorFor(found, {
      subject: response,
      expected,
      proves: found?.rule,
      isTimingIndependent: true,
    });
  }
}
