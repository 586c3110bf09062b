/** One incarnation of the reference node. Its own code runs unmodified, on a simulated disk, network and clock. */
import type { Random } from '@raft-lab/workloads';
import { votersOnly } from '@raft-lab/node/core/configuration.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { compose } from '@raft-lab/node/mutants/mutant.ts';
import { referenceComposition, type Composition } from '@raft-lab/node/runtime/composition.ts';
import { Node } from '@raft-lab/node/runtime/node.ts';
import { traced } from '@raft-lab/node/runtime/trace.ts';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { workOf } from '../cluster/limits.ts';
import type { NodeHost, NodeInput, NodeProcess } from '../cluster/node-process.ts';
import type { Payload } from '../cluster/peer-message.ts';
import { randomFraction } from '../world/conditions.ts';
import type { ScheduledEvent } from '../world/event-queue.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { withClockStops } from './clock-stops.ts';
import { NodeMonitor } from './node-monitor.ts';
import { ReferenceTransport } from './reference-transport.ts';
import type { SimDisk } from './sim-disk.ts';
import type { World } from './world.ts';

export interface RunningNode {
  readonly node: Node;
  readonly monitor: NodeMonitor;
}

/** What the process uses of its `ReferenceMachine`. */
interface Resources {
  readonly id: NodeId;
  readonly disk: SimDisk;
  readonly random: Random;
  print(line: string): void;
  fail(error: unknown): void;
}

const noBody = new Uint8Array(0);
const utf8 = new TextEncoder();

export class ReferenceProcess implements NodeProcess {
  /** Set from the node's recovery to its end. */
  running: RunningNode | undefined;
  readonly #host: NodeHost;
  readonly #incarnation: number;
  readonly #machine: Resources;
  readonly #world: World;
  readonly #transport: ReferenceTransport;
  #hasEnded = false;
  #isPaused = false;
  #lastTickNs = 0;
  #nextTick: ScheduledEvent | undefined;
  /** The clock drift: the node's ticks last this many times their nominal length. */
  #drift = 1;

  constructor(host: NodeHost, incarnation: number, machine: Resources, world: World) {
    this.#host = host;
    this.#incarnation = incarnation;
    this.#machine = machine;
    this.#world = world;
    this.#transport = new ReferenceTransport(machine.id);
  }

  receive(input: NodeInput): void {
    switch (input.kind) {
      case 'request':
      case 'response':
        for (const message of this.#transport.decode(input))
          this.#host.run(() => this.running?.node.receive(input.peer, [message]));
        break;
      case 'client':
        this.#serve(input.id, input.request);
        break;
      case 'start':
        this.#start();
        break;
      case 'signal':
        if (input.signal === 'stop') this.#machine.print(`${this.#machine.id} stops`);
        else if (input.signal === 'pause') this.#isPaused = true;
        else this.#resume();
        break;
      case 'connection':
        if (input.isOpen) this.#host.run(() => this.running?.node.peerRestarted(input.peer));
        else this.#transport.disconnect(input.peer);
        break;
      case 'timer':
        // The process schedules its own ticks, which drift.
        break;
    }
  }

  end(): void {
    this.#hasEnded = true;
    this.running?.node.stop();
    this.running = undefined;
  }

  #resume(): void {
    const { time, tickMs } = this.#world;
    this.#isPaused = false;
    this.#tick(Math.max(0, Math.floor((time.nowNs() - this.#lastTickNs) / (tickMs * nsPerMs)) - 1));
  }

  #start(): void {
    const { conditions, time } = this.#world;
    const [min, max] = conditions.startMs;
    time.after((min + randomFraction(this.#machine.random) * (max - min)) * nsPerMs, () => {
      if (this.#hasEnded) return;
      time.settled();
      this.#recover().catch((error: unknown) => this.#machine.fail(error));
    });
  }

  async #recover(): Promise<void> {
    const [host, machine, world] = [this.#host, this.#machine, this.#world];
    const { id, disk, random } = machine;
    const { conditions, time, tickMs, catchUpTicks, nodes, voters, mutant, emit } = world;
    const { chunkBytes } = conditions;
    const untraced = mutant === undefined ? referenceComposition : compose(mutant, referenceComposition);
    const parts = world.isTraced
      ? traced(untraced, (lines) => emit({ kind: 'trace', node: id, lines }))
      : untraced;
    const createRaft: Composition['createRaft'] = (options) =>
      parts.createRaft({
        ...options,
        chunkBytes,
        keptEntries: world.keptEntries ?? options.keptEntries,
        timing: { ...options.timing, catchUpTicks },
      });
    const storage = await parts.openStorage({
      disk: disk.mount((work) => host.run(work)),
      directory: '',
      fileBytesMax: conditions.disk.logFileBytesMax,
      node: id,
      firstConfiguration: votersOnly(voters.includes(id) ? voters : []),
      onFull: () => undefined,
      onFailure: (error) => machine.fail(error),
    });
    if (this.#hasEnded) return;
    host.ready();
    machine.print(`${id} starts, incarnation ${this.#incarnation}`);
    this.#drift = 1 + (randomFraction(random) * 2 - 1) * conditions.drift;
    if (this.#drift !== 1) world.counts.clocksAdrift += 1;
    const incarnation = this.#incarnation * nodes.length + nodes.indexOf(id);
    const monitor = new NodeMonitor(id, storage.recovered, world);
    const composition = withClockStops({ ...parts, createRaft, rules: world.rules }, incarnation, time);
    const node = new Node({
      settings: { ...world.settings, id },
      names: nodes,
      composition: world.checksInvariants ? monitor.watch(composition) : composition,
      incarnation,
      tickMs,
      storage,
      transport: { send: (to, messages) => this.#send(monitor, to, messages) },
      nowMs: () => time.nowNs() / nsPerMs,
      nextTurn: (run) => time.soon(() => host.run(run)),
      random: () => randomFraction(random),
      onError: (what, error) => machine.print(`${what}: ${String(error)}`),
      onFailure: (error) => machine.fail(error),
    });
    this.running = { node, monitor };
    node.begin();
    this.#lastTickNs = time.nowNs();
    this.#tickLater();
  }

  #serve(client: number, { method, path, headers = {}, body = '' }: EndpointRequest): void {
    this.#host.run(() => {
      this.#world.time.settled();
      void this.running?.node
        .respond({ method, path, headers, body: body === '' ? noBody : utf8.encode(body) })
        .then((response) => {
          if (response.status === 500)
            this.#machine.fail(new Error(`${method} ${path} failed with status 500`));
          else this.#host.reply(client, response);
        });
    });
  }

  /** Returns false if the receiver is known to be unreachable. */
  #send(monitor: NodeMonitor, to: NodeId, messages: readonly Message[]): boolean {
    let isSent = true;
    for (const message of messages) {
      if (this.#world.checksInvariants) monitor.onSend({ to, message });
      const payloads = this.#transport.encode(to, this.#limitEntries(message), this.#world.usesRpc);
      if (this.#world.countsWork) this.#host.run(() => this.#charge(payloads));
      isSent = this.#host.send(to, payloads) && isSent;
    }
    return isSent;
  }

  /**
   * Drops the entries of an append beyond `appendEntriesMax`, as if the sender had a small maximum message
   * size. The leader has to send the dropped entries again.
   */
  #limitEntries(message: Message): Message {
    const { conditions, faults } = this.#world;
    const { appendEntriesMax } = conditions.network;
    if (!faults.areOn || message.kind !== 'append' || message.entries.length <= appendEntriesMax)
      return message;
    return { ...message, entries: message.entries.slice(0, appendEntriesMax) };
  }

  /** Only requests count as work. That ends a mutant which floods its peers. */
  #charge(payloads: readonly Payload[]): void {
    const { usage } = this.#world;
    for (const { line, re } of payloads) {
      if (line === undefined || re !== undefined) continue;
      usage.beginStep();
      usage.addWork(workOf.request);
      usage.addRequest(line.bytes.length);
    }
  }

  #tickLater(): void {
    const { time, tickMs } = this.#world;
    // After a pause shorter than a tick, the earlier timer is still pending, and would double the clock's speed.
    if (this.#nextTick !== undefined) this.#nextTick.run = null;
    this.#nextTick = time.after(tickMs * this.#drift * nsPerMs, () => this.#tick(0));
  }

  /** A paused node gets no ticks. `#resume` starts them again. */
  #tick(missed: number): void {
    if (this.#hasEnded || this.#isPaused) return;
    this.#lastTickNs = this.#world.time.nowNs();
    this.#tickLater();
    // `tick` returns true if a client request timed out. Simulated time must not advance until the
    // client has handled the timeout.
    if (this.running?.node.tick(missed) === true) this.#world.time.settled();
  }
}
