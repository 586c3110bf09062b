/** What a guest or course code keeps across its restarts: files in memory, its output, and its recording. */
import { crc32 } from 'node:zlib';
import { forkSeed, type Random } from '@raft-lab/workloads';
import type { NodeId } from '../../../formats/history/history.ts';
import type { SourceStack } from '../../../formats/recording/program-run.ts';
import type { NodeEvent, NodeHost, NodeProcess } from '../../../sim/cluster/node-process.ts';
import { linePayload, type Payload } from '../../../sim/cluster/peer-message.ts';
import { Killed } from '../../../sim/cluster/program-exit.ts';
import type { ClusterContext, Machine, NodeHandle } from '../../../sim/cluster/sim-program.ts';
import { MemoryDisk } from './memory-disk.ts';
import { OutputCollector } from './node-output.ts';
import { IncarnationRecorder } from './recorder.ts';

/** A kill that is meant to interrupt the node comes after one of its next few flushes or messages. */
const effectsBeforeKillMax = 4;

/** The node may be killed after each effect, which then throws `Killed`. A line need only be valid during the call. */
export interface ProgramHost extends Omit<NodeHost, 'send'> {
  readonly id: NodeId;
  readonly incarnation: number;
  readonly seed: number;
  readonly context: ClusterContext;
  readonly disk: MemoryDisk;
  readonly output: OutputCollector;
  /** Set if stacks are recorded. It gets the node's prints, pauses and stops from the host. */
  readonly recorder: IncarnationRecorder | undefined;
  /** `stack` is set if stacks are recorded. */
  call(to: NodeId | undefined, line: Buffer, stack: SourceStack | undefined): void;
  respond(id: number, line: Buffer): void;
  flushed(data: Uint8Array): void;
}

export class ProgramMachine implements Machine {
  readonly disk = new MemoryDisk();
  readonly output: OutputCollector;
  readonly #recorder: IncarnationRecorder | undefined;
  readonly #node: NodeHandle;
  readonly #createProcess: (host: ProgramHost) => NodeProcess<NodeEvent>;
  /** Set while a kill waits for an effect of the current incarnation. */
  #onEffect: (() => void) | undefined;

  constructor(node: NodeHandle, createProcess: (host: ProgramHost) => NodeProcess<NodeEvent>) {
    const { id, context } = node;
    const nowNs = (): number => context.time.nowNs();
    this.#node = node;
    this.#createProcess = createProcess;
    if (context.recordsStacks) this.#recorder = new IncarnationRecorder(id, nowNs, context.observed.events);
    this.output = new OutputCollector(id, nowNs, (text) => {
      this.#recorder?.print(text);
      context.emit({ kind: 'printed', node: id, text });
    });
  }

  /** The program's own code gets no notices, because it has neither signal handlers nor connections. */
  spawn(host: NodeHost, incarnation: number): NodeProcess {
    const [{ id, context }, { disk, output }, recorder] = [this.#node, this, this.#recorder];
    /** The sender of each request that has no response yet. */
    const senders = new Map<number, NodeId>();
    this.#onEffect = undefined;
    output.startIncarnation(incarnation);
    const process = this.#createProcess({
      ...host,
      ...{ id, incarnation, context, disk, output, recorder },
      seed: forkSeed(context.seed, `${id} ${incarnation}`),
      call: (to, line, stack) => {
        context.usage.addRequest(line.length);
        this.#send(host, to, line, { stack });
      },
      respond: (re, line) => {
        const to = senders.get(re);
        senders.delete(re);
        this.#send(host, to, line, { re });
      },
      flushed: (data) => {
        context.observed.digest.text(`${id} ${crc32(data)}`);
        this.#hadEffect();
      },
    });
    return {
      source: process.source,
      goroutines: process.goroutines,
      receive(input) {
        if (input.kind === 'request') senders.set(input.id, input.peer);
        if (input.kind !== 'signal' && input.kind !== 'connection') process.receive(input);
        else if (input.kind === 'signal' && input.signal !== 'stop') recorder?.interrupt(input.signal);
      },
      end() {
        recorder?.interrupt('stop');
        process.end();
      },
    };
  }

  aimKill(random: Random, kill: () => void): boolean {
    const { state, context } = this.#node;
    if (state !== 'up' || !context.faults.areOn || !random.chance(context.conditions.killDuringWrite))
      return false;
    let effects = random.int(1, effectsBeforeKillMax);
    this.#onEffect = () => {
      if (--effects === 0) kill();
    };
    return true;
  }

  #send(host: NodeHost, to: NodeId | undefined, line: Buffer, about: Pick<Payload, 're' | 'stack'>): void {
    const { id, context } = this.#node;
    if (to !== undefined) {
      context.observed.digest.text(`${context.time.nowNs()} ${id} ${crc32(line)}`);
      host.send(to, [Object.assign(linePayload(Buffer.from(line)), about)]);
    }
    this.#hadEffect();
  }

  #hadEffect(): void {
    this.#onEffect?.();
    if (this.#node.state === 'down') throw new Killed();
  }
}
