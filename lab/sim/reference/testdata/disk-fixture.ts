/** A test fixture: a simulated disk with its own clock, used by one process at a time. */
import type { Disk } from '@raft-lab/node/storage/disk.ts';
import { zeroCounts, type Counts } from '../../world/counters.ts';
import { realConditions } from '../../world/conditions.ts';
import { SimDisk } from '../sim-disk.ts';
import { VirtualTime } from '../../world/virtual-time.ts';

export class DiskFixture {
  readonly time = new VirtualTime();
  readonly counts: Counts = zeroCounts();
  readonly disk: SimDisk;
  #processes = 0;

  constructor(seed: number) {
    const disk = {
      keepsPower: 3 / 4,
      flushMs: [1, 1],
      slow: 0,
      slowMsMax: 0,
      snapshotMsMax: 0,
      logFileBytesMax: 2 ** 24,
    } as const;
    const { time, counts } = this;
    const conditions = { ...realConditions, disk };
    this.disk = new SimDisk(
      { time, seed, conditions, counts, faults: { areOn: true }, emit: () => undefined },
      'n1',
    );
  }

  /** Mounts the disk for a new process. Operations of the previous process no longer complete. */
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
