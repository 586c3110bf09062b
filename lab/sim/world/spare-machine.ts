/**
 * A machine beside the plan's nodes that loses its disk now and then. It comes back under a new name each
 * time, as the contract has it: a node that has forgotten its votes and its log must not be taken for the one
 * that gave them.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { drawDelayMs } from './conditions.ts';
import type { SimNode } from './sim-node.ts';
import type { Surroundings } from './surroundings.ts';
import { nsPerMs } from './virtual-time.ts';

/** The number of its names; with the last one it keeps its disk. */
const namesMax = 8;

export const spareNames: readonly string[] = Array.from({ length: namesMax }, (_, i) => `s${i + 1}`);

export class SpareMachine {
  readonly #world: Surroundings;
  readonly #random: Random;
  readonly #names: readonly SimNode[];
  #present = 0;
  #calm = false;

  /** @param names its names, one after the other. */
  constructor(world: Surroundings, names: readonly SimNode[], everyMs: number) {
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, 'spare'));
    this.#names = names;
    this.node?.start(() => undefined);
    this.#wipeLater(everyMs);
  }

  /** The machine under its present name. */
  get node(): SimNode | undefined {
    return this.#names[this.#present];
  }

  /** From here on it keeps its disk. */
  calm(): void {
    this.#calm = true;
  }

  #wipeLater(everyMs: number): void {
    this.#world.time.after(drawDelayMs(this.#random, [1, everyMs]) * nsPerMs, () => {
      if (this.#calm || this.#present === this.#names.length - 1) return;
      this.#wipe();
      this.#wipeLater(everyMs);
    });
  }

  #wipe(): void {
    const { node } = this;
    const status = node?.running?.monitor.status;
    this.#world.counts.wipes += 1;
    if (node !== undefined && status?.voters.includes(node.id) === true) this.#world.counts.votersWiped += 1;
    node?.end('loses its disk');
    this.#present += 1;
    this.node?.start(() => undefined);
  }
}
