/** What a reference node keeps across its restarts: a disk that can tear writes, its output, and its random numbers. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';
import type { NodeHost } from '../cluster/node-process.ts';
import type { Machine, NodeHandle } from '../cluster/sim-program.ts';
import { randomFraction } from '../world/conditions.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { ReferenceProcess, type RunningNode } from './reference-process.ts';
import { SimDisk } from './sim-disk.ts';
import type { World } from './world.ts';

/** Number of most recent output lines that are kept per node. */
const outputLinesMax = 50;
const msPerSecond = 1_000;

export class ReferenceMachine implements Machine {
  readonly id: NodeId;
  readonly node: NodeHandle;
  readonly disk: SimDisk;
  readonly random: Random;
  readonly #world: World;
  readonly #lines: string[] = [];
  #process: ReferenceProcess | undefined;

  constructor(node: NodeHandle, world: World) {
    this.id = node.id;
    this.node = node;
    this.disk = new SimDisk(world, node.id);
    this.random = seededRandom(forkSeed(world.seed, `node-${node.id}`));
    this.#world = world;
  }

  get output(): Machine['output'] {
    const tail = this.#lines.join('\n');
    return { log: `${tail}\n`, tail };
  }

  /** Null if the node is down, starting or paused. */
  get running(): RunningNode | null {
    return this.node.state === 'up' ? (this.#process?.running ?? null) : null;
  }

  spawn(host: NodeHost, incarnation: number): ReferenceProcess {
    return (this.#process = new ReferenceProcess(host, incarnation, this, this.#world));
  }

  /** With probability `killDuringWrite`, the kill happens during or just after the node's next disk write. */
  aimKill(random: Random, kill: () => void): boolean {
    const { time, conditions } = this.#world;
    if (random.chance(1 - conditions.killDuringWrite)) return false;
    const [, typicalMs] = conditions.disk.flushMs;
    this.disk.onNextWrite(() => time.after(randomFraction(random) * 2 * typicalMs * nsPerMs, kill));
    return true;
  }

  /** Crashes the node after a fatal error, and reports the error to the cluster. */
  fail(error: unknown): void {
    this.print(messageOf(error));
    this.node.end();
    this.#world.failed(this.id, error);
  }

  print(line: string): void {
    const seconds = this.#world.time.nowNs() / nsPerMs / msPerSecond;
    this.#lines.push(`${seconds.toFixed(6)} ${line}`);
    if (this.#lines.length > outputLinesMax) this.#lines.shift();
  }
}
