/** A simulated disk with a clock of its own, and the processes that use it one after another. */
import type { Disk } from '@raft-lab/node/storage/disk.ts';
import { zeroCounts, type Counts } from '../../counters.ts';
import { realConditions } from '../conditions.ts';
import { SimDisk } from '../sim-disk.ts';
import { VirtualTime } from '../virtual-time.ts';

export class DiskInTest {
  readonly time = new VirtualTime();
  readonly counts: Counts = zeroCounts();
  readonly disk: SimDisk;
  #processes = 0;

  constructor(seed: number) {
    const disk = { keepsPower: 3 / 4, flushMs: [1, 1], slow: 0, slowMsMax: 0, snapshotMsMax: 0, logFileBytesMax: 2 ** 24 } as const;
    const { time, counts } = this;
    const conditions = { ...realConditions, disk };
    this.disk = new SimDisk({ time, seed, conditions, counts, tell: () => undefined }, 'n1');
  }

  /** A process begins to use the disk; the one before it does so no more. */
  start(): Disk {
    this.#processes += 1;
    const process = this.#processes;
    return this.disk.mount((work) => {
      if (process === this.#processes) work();
    });
  }

  crash(): void {
    this.#processes += 1;
    this.disk.crash();
  }
}
