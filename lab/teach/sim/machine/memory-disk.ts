/** The data folder of a node, in memory. Creating, renaming and removing a file are durable at once. */
import { stallMsMax, type DiskFailure } from '../../../formats/plan/plan.ts';
import type { MachineDisk } from '../../../sim/cluster/sim-program.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';

/** The arrays are never changed, so that both fields can share one. */
export interface DiskFile {
  data: Uint8Array;
  /** What a power cut leaves. */
  flushed: Uint8Array;
}

export const dataFolder = 'data';
/** The files are in the lab's memory. A node needs a few, and a test writes far less, so only a leak fills the disk. */
const bytesMax = 64 * 2 ** 20;
const filesMax = 100;
const empty = new Uint8Array();

export class MemoryDisk implements MachineDisk {
  /** By path, without a leading slash. */
  readonly files = new Map<string, DiskFile>();
  stalledUntilNs = 0;
  failure: DiskFailure | undefined;

  get bytes(): number {
    let bytes = 0;
    for (const { data } of this.files.values()) bytes += data.length;
    return bytes;
  }

  get isFailing(): boolean {
    return this.failure !== undefined;
  }

  /** Returns undefined if there is no room for another file. */
  create(path: string, data: Uint8Array = empty): DiskFile | undefined {
    if (this.files.size < filesMax) this.files.set(path, { data, flushed: data });
    return this.files.get(path);
  }

  /** Removes a file. Unlike on a real disk, its contents are gone even if it is still open. */
  remove(path: string): boolean {
    const file = this.files.get(path);
    if (file !== undefined) [file.data, file.flushed] = [empty, empty];
    return this.files.delete(path);
  }

  /** Sets a file's length, and writes `data` at `offset`. Returns why that failed, if it did. */
  write(file: DiskFile, length: number, data: Uint8Array = empty, offset = 0): DiskFailure | undefined {
    if (this.failure !== undefined) return this.failure;
    if (length <= file.data.length && data.length === 0) {
      file.data = file.data.subarray(0, length);
      return undefined;
    }
    const isRemoved = !this.files.values().some((other) => other === file);
    if (isRemoved || this.bytes - file.data.length + length > bytesMax) return 'full';
    const changed = Buffer.allocUnsafe(length).fill(0, file.data.length);
    changed.set(file.data);
    changed.set(data, offset);
    file.data = changed;
    return undefined;
  }

  stall(nowNs: number): void {
    this.stalledUntilNs = nowNs + stallMsMax * nsPerMs;
  }

  resume(): void {
    this.stalledUntilNs = 0;
  }

  fail(how: DiskFailure): void {
    this.failure = how;
  }

  repair(): void {
    [this.stalledUntilNs, this.failure] = [0, undefined];
  }

  wipe(): void {
    this.files.clear();
  }

  crash(isPowerCut: boolean): void {
    if (isPowerCut) for (const file of this.files.values()) file.data = file.flushed;
  }
}
