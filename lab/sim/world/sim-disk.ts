/**
 * A node's disk: files as bytes, which are on it for certain once they are flushed. When the node is killed,
 * unflushed bytes are still in the memory of its machine; when the machine loses power, they are gone, there,
 * or there in part.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { HardState, Position } from '@raft-lab/node/core/entry.ts';
import type { Disk, DiskFile } from '@raft-lab/node/storage/disk.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import { drawDelayMs, share } from './conditions.ts';
import { DurableLog } from './durable-log.ts';
import { SimDirectory, SimFile } from './sim-files.ts';
import type { Surroundings } from './surroundings.ts';
import { nsPerMs } from './virtual-time.ts';

/** Writes in this directory may take longer. */
const snapshotDirectory = '/snapshots/';

export class SimDisk {
  readonly #world: Surroundings;
  readonly #random: Random;
  #root = new SimDirectory();
  /** Null until it is asked for again. */
  #durableLog: DurableLog | null = null;
  /** Counts the crashes, so that a flush that was under way then is known to be void. */
  #crashes = 0;
  #wipes = 0;
  /** Calls that would have ended since the disk stalled; undefined while it does not. */
  #waiting: (() => void)[] | undefined;
  #failure: DiskFailure | undefined;
  #calm = false;
  #onWrite: (() => void) | null = null;

  constructor(world: Surroundings, node: NodeId) {
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, `disk-${node}`));
  }

  /** The hard state that would survive if everything stopped now. */
  get hardState(): HardState {
    return this.#durable().hardState;
  }

  get lastIndex(): number {
    return this.#durable().lastIndex;
  }

  /** Whether an entry would survive, as itself or in a snapshot. */
  holds(place: Position): boolean {
    return this.#durable().holds(place);
  }

  /** How often it lost everything. */
  get wipes(): number {
    return this.#wipes;
  }

  get bytes(): number {
    return this.#root.bytes;
  }

  calm(): void {
    this.#calm = true;
  }

  /** Calls `run` once, when the next write begins. */
  onNextWrite(run: () => void): void {
    this.#onWrite = run;
  }

  /** Nothing that a process waits for ends until `resume`, or until everything stops. */
  stall(): void {
    this.#waiting ??= [];
  }

  resume(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const end of waiting) end();
  }

  /** Every write is refused until `mend`. */
  fail(how: DiskFailure): void {
    this.#failure = how;
  }

  mend(): void {
    this.#failure = undefined;
  }

  get isFailing(): boolean {
    return this.#failure !== undefined;
  }

  /**
   * Everything stops.
   * @param isPowerCut the machine loses its power for certain; otherwise it may, as the conditions say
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

  wipe(): void {
    this.#wipes += 1;
    this.#durableLog = null;
    this.#root = new SimDirectory();
  }

  /**
   * The disk as a process uses it.
   * @param inProcess does work in that process: later while it is paused, and never once it has ended.
   */
  mount(inProcess: (work: () => void) => void): Disk {
    const atOnce = <T>(work: () => T): Promise<T> =>
      new Promise((resolve) => {
        inProcess(() => {
          this.#world.time.settled();
          // An error that it throws is an answer too.
          resolve(new Promise((answer) => answer(work())));
        });
      });
    /**
     * @param begin tells how long it takes.
     * @param isOnDisk whether a disk that stalls holds it up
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
    /** Changes the disk, unless it refuses. */
    const ifTaken = <T>(change: () => Promise<T>): Promise<T> => {
      const failure = this.#failure;
      if (failure === undefined) return change();
      return atOnce(() => {
        throw new Error(refusals[failure]);
      });
    };
    const open = (file: SimFile, addedMsMax: number, flushes: boolean): DiskFile => ({
      write: (bytes, position) =>
        ifTaken(() =>
          later(
            () => {
              file.write(bytes, position);
              this.#begins();
              return this.#flushMs(addedMsMax);
            },
            () => flushes && this.#flush(file),
          ),
        ),
      truncate: (length) => ifTaken(() => atOnce(() => file.truncate(length))),
      flush: () =>
        later(
          () => this.#flushMs(),
          () => this.#flush(file),
        ),
      close: () => atOnce(() => undefined),
    });
    const { snapshotMsMax } = this.#world.conditions.disk;
    return {
      makeDirectory: (path) => ifTaken(() => atOnce(() => this.#root.makeDirectory(path))),
      list: (path) => atOnce(() => [...this.#root.directory(path).names.keys()]),
      read: (path) => atOnce(() => this.#root.file(path).read()),
      open: (path, state, flushes = true) => {
        const addedMsMax = path.includes(snapshotDirectory) ? snapshotMsMax : 0;
        if (state !== 'new') return atOnce(() => open(this.#root.file(path), addedMsMax, flushes));
        return ifTaken(() => atOnce(() => open(this.#root.newFile(path), addedMsMax, flushes)));
      },
      rename: (from, to) => ifTaken(() => atOnce(() => this.#root.rename(from, to))),
      remove: (path) => ifTaken(() => atOnce(() => this.#root.remove(path))),
      flushDirectory: async (path) => {
        const directory = await atOnce(() => this.#root.directory(path));
        await later(
          () => this.#flushMs(),
          () => {
            directory.flush();
            this.#durableLog?.readOn();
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

  /** A write begins: calls the listener that waits for one. */
  #begins(): void {
    const onWrite = this.#onWrite;
    this.#onWrite = null;
    onWrite?.();
  }

  #flush(file: SimFile): void {
    file.flush();
    this.#durableLog?.readOn();
  }

  /** Does work after a delay, unless everything stops first. */
  #after(ms: number, work: () => void): void {
    const crashes = this.#crashes;
    this.#world.time.after(ms * nsPerMs, () => {
      if (crashes === this.#crashes) work();
    });
  }

  /** @param addedMsMax the longest time that it takes in addition. */
  #flushMs(addedMsMax = 0): number {
    const { flushMs, slow, slowMsMax } = this.#world.conditions.disk;
    if (this.#calm) return drawDelayMs(this.#random, flushMs);
    const addedMs = addedMsMax === 0 ? 0 : share(this.#random) * addedMsMax;
    if (!this.#random.chance(slow)) return drawDelayMs(this.#random, flushMs) + addedMs;
    this.#world.counts.slowFlushes += 1;
    return share(this.#random) * slowMsMax + addedMs;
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
