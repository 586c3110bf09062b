/**
 * Connects the Raft core to storage, the network and the state machine. The driver passes all inputs of one
 * event loop iteration to the core, then performs the resulting effects as a batch. Messages that depend on a
 * write are sent once the write is durable, and reads are served after the committed entries are applied.
 */
import { assert } from '../core/assert.ts';
import type { AppendEffect, ChangeResult, Effects, Input } from '../core/effects.ts';
import type { Snapshot } from '../core/entry.ts';
import type { NodeId } from '../core/ids.ts';
import type { Message, Outgoing } from '../core/messages.ts';
import type { Raft } from '../core/raft.ts';
import type { Registers } from '../registers/registers.ts';
import type { LogStorage } from '../storage/storage.ts';
import type { Transport } from '../transport/transport.ts';
import { CommitNotifications } from './commit-notifications.ts';
import type { Requests } from './requests.ts';

/** The public members of `Raft` as a structural type, so that a wrapper can be used in its place. */
export type Core = Pick<Raft, keyof Raft>;
/** The public members of `Registers` as a structural type, so that a wrapper can be used in its place. */
export type StateMachine = Pick<Registers, keyof Registers>;

export interface DriverOptions {
  readonly raft: Core;
  readonly registers: StateMachine;
  readonly log: LogStorage;
  readonly requests: Requests;
  readonly transport: Pick<Transport, 'send'>;
  /** A monotonic clock. */
  readonly nowMs: () => number;
  /** Schedules `run` for the end of the current event loop iteration, like `setImmediate`. */
  readonly nextTurn: (run: () => void) => void;
  /** Number of applied entries between snapshots. */
  readonly snapshotEntries: number;
  /** Called with the outcome of a membership change. */
  readonly onChange: (change: ChangeResult) => void;
  /** Called when a snapshot cannot be saved. This is not fatal: the log is just not compacted. */
  readonly onSnapshotFailure: (error: unknown) => void;
  /**
   * Called on a fatal error, such as a violated invariant or an undecodable entry. The driver has stopped.
   */
  readonly onFailure: (error: unknown) => void;
}

export class Driver {
  readonly #options: DriverOptions;
  readonly #commitNotifications = new CommitNotifications();
  #scheduled = false;
  #ticked = false;
  #takingSnapshot = false;
  #snapshotRequested = false;
  /** Index of the last snapshot that could not be saved. */
  #failedAt = 0;
  #stopped = false;

  constructor(options: DriverOptions) {
    this.#options = options;
  }

  /** Passes an input to the core. Its effects are performed at the end of this event loop iteration. */
  step(input: Input): void {
    if (this.#stopped) return;
    try {
      this.#options.raft.step(input, this.#options.nowMs());
    } catch (error) {
      this.#fail(error);
    }
    if (input.kind === 'tick') this.#ticked = true;
    else if (input.kind === 'message' && input.message.kind === 'forward') {
      this.#commitNotifications.forwarded(input.from, this.#options.raft.status.lastLogIndex);
    }
    this.#schedule();
  }

  /** Performs the core's initial effects, which restore the state machine from the persisted state. */
  begin(): void {
    this.#turn();
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#options.nextTurn(this.#scheduledTurn);
  }

  readonly #scheduledTurn = (): void => {
    this.#scheduled = false;
    this.#turn();
  };

  #turn(): void {
    if (this.#stopped) return;
    try {
      this.carryOut(this.#options.raft.takeEffects());
    } catch (error) {
      this.#fail(error);
    }
  }

  stop(): void {
    this.#stopped = true;
  }

  #fail(error: unknown): void {
    this.#stopped = true;
    this.#options.onFailure(error);
  }

  /** Performs the effects in the order that the core requires. */
  protected carryOut(effects: Effects): void {
    this.#send(this.#commitNotifications.pass(effects.send));
    if (this.#ticked) this.#send(this.#commitNotifications.takeAll());
    this.#ticked = false;
    if (effects.append !== null) this.#append(effects.append);
    const { registers, requests } = this.#options;
    if (effects.restore !== null) registers.restore(effects.restore.data);
    for (const entry of effects.apply) {
      const applied = registers.apply(entry);
      if (applied !== null) requests.applied(applied);
    }
    for (const read of effects.reads) requests.readable(read, (key) => registers.read(key));
    for (const { request, reason } of effects.refused) requests.refused(request, reason);
    for (const change of effects.changes) this.#options.onChange(change);
    if (effects.install !== null) this.#install(effects.install);
    if (effects.snapshotWanted || this.#snapshotRequested || this.#isSnapshotDue()) this.#takeSnapshot();
  }

  /** Takes a snapshot at the end of this event loop iteration, regardless of the log's length. */
  askForSnapshot(): void {
    this.#snapshotRequested = true;
    this.#schedule();
  }

  #isSnapshotDue(): boolean {
    const { raft, registers, snapshotEntries } = this.#options;
    const since = Math.max(raft.latestSnapshotIndex, this.#failedAt);
    return registers.appliedIndex - since >= snapshotEntries;
  }

  /**
   * Takes a snapshot of the applied state, unless one is in progress. The log is compacted once the snapshot
   * is durable.
   */
  #takeSnapshot(): void {
    const { raft, registers, log } = this.#options;
    if (this.#takingSnapshot) return;
    this.#snapshotRequested = false;
    if (registers.appliedIndex <= raft.latestSnapshotIndex) return;
    const snapshot = { ...raft.snapshotPoint, data: registers.snapshot() };
    assert(snapshot.base.index === registers.appliedIndex, 'a snapshot is taken at the applied index');
    this.#takingSnapshot = true;
    log
      .saveSnapshot(snapshot)
      .then(
        () => this.step({ kind: 'snapshot-taken', snapshot }),
        (error: unknown) => {
          // The log keeps growing. Retry after another `snapshotEntries` entries have been applied.
          this.#failedAt = snapshot.base.index;
          this.#options.onSnapshotFailure(error);
        },
      )
      .finally(() => (this.#takingSnapshot = false))
      .catch(this.#options.onFailure);
  }

  /** Saves a snapshot from the leader. If that fails, the leader sends the snapshot again. */
  #install(snapshot: Snapshot): void {
    const { log, onSnapshotFailure, onFailure } = this.#options;
    log
      .saveSnapshot(snapshot)
      .then(
        () => this.step({ kind: 'snapshot-stored', snapshot }),
        (error: unknown) => {
          onSnapshotFailure(error);
          this.step({ kind: 'snapshot-failed' });
        },
      )
      .catch(onFailure);
  }

  #append(write: AppendEffect): void {
    this.#options.log.append(write, () => {
      if (this.#stopped) return;
      try {
        this.#send(write.then);
      } catch (error) {
        this.#fail(error);
      }
      this.step({ kind: 'persisted', sequence: write.sequence });
    });
  }

  /** Sends each peer its messages as one batch. */
  #send(outgoing: readonly Outgoing[]): void {
    if (outgoing.length === 0) return;
    const batches: { readonly to: NodeId; readonly messages: Message[] }[] = [];
    for (const { to, message } of outgoing) {
      const batch = batches.find((each) => each.to === to);
      if (batch === undefined) batches.push({ to, messages: [message] });
      else batch.messages.push(message);
    }
    for (const { to, messages } of batches) {
      if (this.#options.transport.send(to, messages)) continue;
      for (const message of messages) this.#undelivered({ to, message });
    }
  }

  #undelivered(outgoing: Outgoing): void {
    // Raft retransmits protocol messages by itself. The core needs to know only about unsent client requests,
    // so that they can be retried.
    const { kind } = outgoing.message;
    if (kind === 'forward' || kind === 'read-index') this.step({ kind: 'undelivered', outgoing });
  }
}
