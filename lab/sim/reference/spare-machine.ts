/**
 * An extra machine, not part of the test plan, that periodically loses its disk. It rejoins the cluster under
 * a new node name each time, as docs/reference/contract.md requires: a node that has lost its votes and its log must
 * not keep its identity.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { randomDelayMs } from '../world/conditions.ts';
import type { ReferenceMachine } from './reference-machine.ts';
import type { SimContext } from '../world/sim-context.ts';
import { nsPerMs } from '../world/virtual-time.ts';

/**
 * The number of node names that the spare machine can use. Each disk wipe uses up one name, so the wipes stop
 * when the last name is reached.
 */
const namesMax = 8;

export const spareNames: readonly string[] = Array.from({ length: namesMax }, (_, i) => `s${i + 1}`);

export class SpareMachine {
  readonly #world: SimContext;
  readonly #random: Random;
  readonly #names: readonly ReferenceMachine[];
  #position = 0;
  #faultsStopped = false;

  /** @param names the nodes that this machine runs one after another, moving to the next at each disk wipe */
  constructor(world: SimContext, names: readonly ReferenceMachine[], everyMs: number) {
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, 'spare'));
    this.#names = names;
    this.current?.node.start();
    this.#wipeLater(everyMs);
  }

  /** The node that the machine currently runs. It changes at each disk wipe. */
  get current(): ReferenceMachine | undefined {
    return this.#names[this.#position];
  }

  /** Stops wiping the disk. */
  stopFaults(): void {
    this.#faultsStopped = true;
  }

  #wipeLater(everyMs: number): void {
    this.#world.time.after(randomDelayMs(this.#random, [1, everyMs]) * nsPerMs, () => {
      if (this.#faultsStopped || this.#position === this.#names.length - 1) return;
      this.#wipe();
      this.#wipeLater(everyMs);
    });
  }

  #wipe(): void {
    const { current } = this;
    const status = current?.running?.monitor.status;
    this.#world.counts.wipes += 1;
    if (current !== undefined && status?.voters.includes(current.id) === true)
      this.#world.counts.votersWiped += 1;
    current?.node.end();
    this.#position += 1;
    this.current?.node.start();
  }
}
