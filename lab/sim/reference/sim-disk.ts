/**
 * A node's simulated disk. Only flushed bytes are durable. Unflushed bytes survive a kill of the process, as
 * in a page cache, but a power cut loses all, some or none of them.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { HardState, Position } from '@raft-lab/node/core/entry.ts';
import type { Disk, DiskFile } from '@raft-lab/node/storage/disk.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import { randomDelayMs, randomFraction } from '../world/conditions.ts';
import type { MachineDisk } from '../cluster/sim-program.ts';
import { DurableLog } from './durable-log.ts';
import { SimDirectory, SimFile } from './sim-files.ts';
import type { SimContext } from '../world/sim-context.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { StoredData } from '../../disks/file-damage.ts';

/** Writes in this directory take up to `snapshotMsMax` longer. */
const snapshotDirectory = '/snapshots/';

export class SimDisk implements MachineDisk {
  readonly #world: SimContext;
  readonly #random: Random;
  #root = new SimDirectory();
  /**
   * The node's durable log, parsed from the flushed files. Built on demand, and discarded after a power cut
   * or wipe.
   */
  #durableLog: DurableLog | null = null;
  /** Number of crashes so far. Used to cancel the flushes that were pending at a crash. */
  #crashes = 0;
  #wipes = 0;
  /**
   * The callbacks that complete the blocked operations when a disk stall ends. Undefined if the disk is not
   * stalled.
   */
  #waiting: (() => void)[] | undefined;
  #failure: DiskFailure | undefined;
  #onWrite: (() => void) | null = null;

  constructor(world: SimContext, node: NodeId) {
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, `disk-${node}`));
  }

  /** The hard state that would survive a power cut right now. */
  get hardState(): HardState {
    return this.#durable().hardState;
  }

  get lastIndex(): number {
    return this.#durable().lastIndex;
  }

  /** Returns whether the entry is durable, either in the log or in a snapshot. */
  holds(position: Position): boolean {
    return this.#durable().holds(position);
  }

  /** Number of times that the disk was wiped. */
  get wipes(): number {
    return this.#wipes;
  }

  get bytes(): number {
    return this.#root.bytes;
  }

  /** Calls `run` once, when the next write starts. */
  onNextWrite(run: () => void): void {
    this.#onWrite = run;
  }

  /** Blocks all writes and flushes until `resume` or a crash. */
  stall(): void {
    this.#waiting ??= [];
  }

  resume(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const end of waiting) end();
  }

  /** Rejects every write until `repair` is called. */
  fail(how: DiskFailure): void {
    this.#failure = how;
  }

  repair(): void {
    this.#failure = undefined;
  }

  get isFailing(): boolean {
    return this.#failure !== undefined;
  }

  /**
   * Simulates a crash of the node, which cancels all pending operations.
   * @param isPowerCut if true, the power is cut too. If false, the power is cut at random, according to the
   * run's disk conditions.
   */
  crash(isPowerCut = false): void {
    this.#crashes += 1;
    this.#onWrite = null;
    this.#waiting = undefined;
    if (this.#random.chance(this.#world.conditions.disk.keepsPower) && !isPowerCut) return;
    this.#durableLog = null;
    this.#root.losePower(this.#random, (name, left) => {
      if (left === 'nothing' || left === 'part') this.#world.counts.unsyncedWritesLost += 1;
      if (left === 'part' && name.endsWith('.log')) this.#world.counts.restartsWithTornTail += 1;
    });
  }

  get stored(): StoredData {
    const files = this.#root.files().map(([path, file]) => ({
      path,
      modifiedMs: 0,
      content: file.read(),
      replace(content: Uint8Array) {
        file.truncate(0);
        file.write(content, 0);
        file.flush();
        return Promise.resolve();
      },
    }));
    return { files, wipe: () => Promise.resolve().then(() => this.wipe()) };
  }

  wipe(): void {
    this.#wipes += 1;
    this.#durableLog = null;
    this.#root = new SimDirectory();
  }

  /**
   * Returns the file system interface for one process.
   * @param inProcess runs a callback on behalf of that process. It defers the callback while the process is
   * paused, and drops the callback once the process has exited.
   */
  mount(inProcess: (work: () => void) => void): Disk {
    const atOnce = <T>(work: () => T): Promise<T> =>
      new Promise((resolve) => {
        inProcess(() => {
          this.#world.time.settled();
          // The inner promise turns an exception from `work` into a rejection.
          resolve(new Promise((settle) => settle(work())));
        });
      });
    /**
     * Runs an operation that takes virtual time.
     * @param begin starts the operation and returns its duration in milliseconds
     * @param isOnDisk whether the operation is blocked while the disk is stalled
     */
    const later = (begin: () => number, end: () => void, isOnDisk = true): Promise<void> =>
      new Promise((resolve) => {
        const resume = (): void => {
          this.#world.time.settled();
          resolve();
        };
        inProcess(() =>
          this.#after(begin(), () => {
            const done = (): void => {
              end();
              inProcess(resume);
            };
            if (isOnDisk && this.#waiting !== undefined) this.#waiting.push(done);
            else done();
          }),
        );
      });
    /** Applies a change, or rejects with an I/O error if the disk is failing. */
    const ifWritable = <T>(change: () => Promise<T>): Promise<T> => {
      const failure = this.#failure;
      if (failure === undefined) return change();
      return atOnce(() => {
        throw new Error(refusals[failure]);
      });
    };
    const open = (file: SimFile, addedMsMax: number, flushes: boolean): DiskFile => ({
      write: (bytes, position) =>
        ifWritable(() =>
          later(
            () => {
              file.write(bytes, position);
              this.#notifyWrite();
              return this.#flushMs(addedMsMax);
            },
            () => flushes && this.#flush(file),
          ),
        ),
      truncate: (length) => ifWritable(() => atOnce(() => file.truncate(length))),
      flush: () =>
        later(
          () => this.#flushMs(),
          () => this.#flush(file),
        ),
      close: () => atOnce(() => undefined),
    });
    const { snapshotMsMax } = this.#world.conditions.disk;
    return {
      makeDirectory: (path) => ifWritable(() => atOnce(() => this.#root.makeDirectory(path))),
      list: (path) => atOnce(() => [...this.#root.directory(path).names.keys()]),
      read: (path) => atOnce(() => this.#root.file(path).read()),
      open: (path, state, flushes = true) => {
        const addedMsMax = path.includes(snapshotDirectory) ? snapshotMsMax : 0;
        if (state !== 'new') return atOnce(() => open(this.#root.file(path), addedMsMax, flushes));
        return ifWritable(() => atOnce(() => open(this.#root.newFile(path), addedMsMax, flushes)));
      },
      rename: (from, to) => ifWritable(() => atOnce(() => this.#root.rename(from, to))),
      remove: (path) => ifWritable(() => atOnce(() => this.#root.remove(path))),
      flushDirectory: async (path) => {
        const directory = await atOnce(() => this.#root.directory(path));
        await later(
          () => this.#flushMs(),
          () => {
            directory.flush();
            this.#durableLog?.readNewRecords();
          },
        );
      },
      sleep: (ms) =>
        later(
          () => ms,
          () => undefined,
          false,
        ),
    };
  }

  /** Calls the `onNextWrite` listener, if there is one. */
  #notifyWrite(): void {
    const onWrite = this.#onWrite;
    this.#onWrite = null;
    onWrite?.();
  }

  #flush(file: SimFile): void {
    file.flush();
    this.#durableLog?.onFlush(file);
  }

  /** Runs `work` after a delay, unless the node crashes first. */
  #after(ms: number, work: () => void): void {
    const crashes = this.#crashes;
    this.#world.time.after(ms * nsPerMs, () => {
      if (crashes === this.#crashes) work();
    });
  }

  /**
   * Returns a random flush duration.
   * @param addedMsMax maximum extra duration
   */
  #flushMs(addedMsMax = 0): number {
    const { flushMs, slow, slowMsMax } = this.#world.conditions.disk;
    if (!this.#world.faults.areOn) return randomDelayMs(this.#random, flushMs);
    const addedMs = addedMsMax === 0 ? 0 : randomFraction(this.#random) * addedMsMax;
    if (!this.#random.chance(slow)) return randomDelayMs(this.#random, flushMs) + addedMs;
    this.#world.counts.slowFlushes += 1;
    return randomFraction(this.#random) * slowMsMax + addedMs;
  }

  #durable(): DurableLog {
    this.#durableLog ??= new DurableLog(this.#root);
    return this.#durableLog;
  }
}

const refusals: Readonly<Record<DiskFailure, string>> = {
  full: 'ENOSPC: no space left on device',
  'read-only': 'EROFS: read-only file system',
};
