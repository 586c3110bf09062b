/**
 * Controls the lab's init (`init/init.c`), the first process of a container that outlives its node. Restarting
 * a whole container takes seconds on a busy machine, which is longer than most faults of a plan.
 */
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';
import { buildProgram, isStatic } from '../../os/c-program.ts';
import { stopLimitMs, type HostedIncarnation } from '../supervisor/node-host.ts';
import { incarnationOf, nodeEndOf } from './container-incarnation.ts';
import type { ContainerEnd } from './container-output.ts';
import { attachInput } from './engine.ts';
import type { InitOutput } from './init-output.ts';

/** The path of the init inside a container. */
export const initPath = '/.raft-lab/init';
/** If the init has not reported a killed node's exit after this time, the lab kills the whole container. */
const killTimeoutMs = 10_000;

/**
 * Compiles the init if necessary, and returns its mount. Returns undefined if this machine cannot build a
 * static executable, which is the only kind that runs in every image.
 */
export async function initMount(): Promise<MountSettings | undefined> {
  const program = await buildProgram(new URL('init', import.meta.url)).catch(() => undefined);
  if (program === undefined || !(await isStatic(program))) return undefined;
  return { Type: 'bind', Source: program, Target: initPath, ReadOnly: true };
}

export interface NodeCommand {
  readonly argv: string[];
  /** Added to the image's variables. */
  readonly environment: Readonly<Record<string, string>>;
  /** Replaces the container's working directory. */
  readonly directory: string | undefined;
}

export class ContainerInit {
  /** The life of the whole container. */
  readonly #container: HostedIncarnation;
  readonly #commands: Duplex;
  readonly #output: InitOutput;
  #isAlive = true;
  /** Set from the start of a pause until its end. */
  #pausing: Promise<void> | undefined;

  /** Connects to the init of a container that has started. */
  static async attach(
    engine: Docker,
    container: Docker.Container,
    ended: Promise<ContainerEnd>,
    output: InitOutput,
  ): Promise<ContainerInit> {
    // If the connection breaks, a kill times out, and then kills the container.
    const commands = await attachInput(container);
    return new ContainerInit(incarnationOf(engine, container, ended), commands, output);
  }

  private constructor(container: HostedIncarnation, commands: Duplex, output: InitOutput) {
    this.#container = container;
    this.#commands = commands;
    this.#output = output;
    void container.ended.then(() => {
      this.#isAlive = false;
      commands.destroy();
    });
  }

  /** False once the container has exited. */
  get isAlive(): boolean {
    return this.#isAlive;
  }

  async start({ argv, environment, directory = '.' }: NodeCommand): Promise<HostedIncarnation> {
    // The previous incarnation may have exited just as it was paused.
    await this.#resume();
    const ended = Promise.race([this.#output.nextEnd.then(nodeEndOf), this.#container.ended]);
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    this.#send('start', this.#output.marker, directory, argv.length, ...argv, variables.length, ...variables);

    /** Sends the command, and returns whether the node exited in time. */
    const endsAfter = async (command: 'stop' | 'kill', timeoutMs: number): Promise<boolean> => {
      this.#send(command);
      // A pause freezes the init too. It reads the command as soon as the pause ends.
      await this.#resume();
      return Promise.race([ended.then(() => true), sleep(timeoutMs, false, { ref: false })]);
    };
    const kill = async (): Promise<void> => {
      if (!(await endsAfter('kill', killTimeoutMs))) await this.#container.kill();
    };
    return {
      ended,
      kill,
      async stop() {
        if (!(await endsAfter('stop', stopLimitMs))) await kill();
      },
      pause: () => (this.#pausing ??= this.#container.pause()),
      resume: () => this.#resume(),
    };
  }

  async #resume(): Promise<void> {
    const pausing = this.#pausing;
    if (pausing === undefined) return;
    this.#pausing = undefined;
    await pausing;
    await this.#container.resume();
  }

  #send(...words: readonly (string | number)[]): void {
    this.#commands.write(words.map((word) => `${word}\0`).join(''));
  }
}
