/**
 * A cluster of in-memory Raft cores that runs a script and prints every action, like etcd's interaction
 * tests. The script decides when messages are delivered and when writes become durable. The output both tests
 * and documents the protocol.
 */
import { votersOnly } from '../core/configuration.ts';
import {
  describeConfiguration,
  describeEntries,
  describeEntry,
  describeMessage,
  describePosition,
  describeWrite,
} from '../core/describe.ts';
import type { AppendEffect, Effects, Input } from '../core/effects.ts';
import type { NodeId } from '../core/ids.ts';
import type { Message } from '../core/messages.ts';
import type { Composition } from '../runtime/composition.ts';
import type { Core } from '../runtime/driver.ts';
import { TestDisk } from './disk.ts';
import { referenceComposition } from '../runtime/composition.ts';

/** Maximum number of messages that one `settle` delivers. More than that indicates a livelock. */
const maxDeliveries = 10_000;
/** Size of a `propose-large` command. It exceeds the batch limit, so it is sent in an append of its own. */
const largeBytes = 2 ** 19;
const tick: Input = { kind: 'tick', missed: 0 };
const timing = { heartbeatTicks: 2, electionTicksMin: 10, electionTicksMax: 20, catchUpTicks: 40 };

interface InFlightMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
}

interface Scripted {
  raft: Core | null;
  readonly disk: TestDisk;
  /** The state machine: descriptions of all applied entries, in order. */
  applied: string[];
  /** Writes in flight. */
  writing: AppendEffect[];
  /** Whether writes complete only on a `flush` command. */
  slowDisk: boolean;
  incarnation: number;
}

export class ScriptedCluster {
  readonly #nodes = new Map<NodeId, Scripted>();
  readonly #composition: Composition;
  #voters: readonly NodeId[] = [];
  #inFlight: InFlightMessage[] = [];
  #cut = new Set<string>();
  #trace: string[] = [];
  #lastRequest = 0;

  constructor(composition = referenceComposition) {
    this.#composition = composition;
  }

  /** Runs one script command and returns its output lines. */
  run(line: string): readonly string[] {
    const [command = '', ...words] = line.trim().split(/\s+/);
    this.#trace = [];
    this.#carryOut(command, words);
    return this.#trace.length > 0 ? this.#trace : ['ok'];
  }

  #carryOut(command: string, [first = '', ...rest]: readonly string[]): void {
    const carryOut = this.#commands[command];
    if (carryOut === undefined) throw new Error(`Unknown script command ${command}.`);
    carryOut(first, ...rest);
  }

  readonly #commands: Readonly<Record<string, (first: string, ...rest: string[]) => void>> = {
    cluster: (...ids) => {
      this.#voters = ids;
      for (const id of ids) this.#begin(id);
    },
    add: (id) => this.#begin(id),
    tick: (id, count = '1') => {
      for (let left = Number(count); left > 0; left -= 1) this.#step(id, tick);
    },
    campaign: (id, ...others) => this.#campaign(id, others),
    elect: (id, ...others) => {
      this.#campaign(id, others);
      this.#settle();
    },
    propose: (id, text = '') => this.#propose(id, text, 0),
    'propose-large': (id, text = '') => this.#propose(id, text, largeBytes),
    read: (id) => this.#step(id, { kind: 'read', request: this.#next() }),
    change: (id, ...words) => this.#change(id, words),
    transfer: (id, to = '') => this.#step(id, { kind: 'transfer', to }),
    snapshot: (id, padding = '0') => this.#takeSnapshot(id, Number(padding)),
    deliver: (...links) => this.#deliver(({ from, to }) => links.includes(`${from}>${to}`)),
    settle: () => this.#settle(),
    lose: (...links) => {
      this.#inFlight = this.#inFlight.filter(({ from, to }) => !links.includes(`${from}>${to}`));
    },
    cut: (some, others = '') => {
      for (const a of some.split(',')) {
        for (const b of others.split(',')) this.#cut.add(`${a}>${b}`).add(`${b}>${a}`);
      }
    },
    heal: () => this.#cut.clear(),
    'slow-disk': (id) => {
      this.#node(id).slowDisk = true;
    },
    flush: (id) => {
      this.#node(id).slowDisk = false;
      this.#flush(id);
    },
    crash: (id) => this.#crash(id),
    restart: (id) => this.#begin(id),
    status: () => this.#printStatus(),
    members: () => this.#printMembers(),
    log: () => this.#printLogs(),
    quietly: (command, ...words) => {
      this.#carryOut(command, words);
      this.#trace = [];
    },
  };

  #propose(id: NodeId, text: string, padding: number): void {
    this.#step(id, { kind: 'propose', request: this.#next(), command: bytesOf(text, padding) });
  }

  /**
   * Makes node `id` campaign. The other nodes first get enough ticks for leader stickiness to expire, but too
   * few to start an election. Then `id` gets ticks until it campaigns.
   * @param named the other nodes to tick. An empty list means all of them.
   */
  #campaign(id: NodeId, named: readonly NodeId[]): void {
    for (const [other, { raft }] of this.#nodes) {
      if (other === id || raft === null || raft.status.role === 'leader') continue;
      if (named.length > 0 && !named.includes(other)) continue;
      for (let ticks = timing.electionTicksMin; ticks > 0; ticks -= 1) this.#step(other, tick);
    }
    for (let ticks = timing.electionTicksMax; ticks > 0; ticks -= 1) {
      this.#step(id, tick);
      if (this.#node(id).raft?.status.role === 'candidate') return;
    }
  }

  #begin(id: NodeId): void {
    const old = this.#nodes.get(id);
    const disk = old?.disk ?? new TestDisk();
    const incarnation = (old?.incarnation ?? 0) + 1;
    const { createRaft, rules } = this.#composition;
    const raft = createRaft({
      id,
      incarnation,
      timing,
      recovered: disk.recover(votersOnly(this.#voters.includes(id) ? this.#voters : [])),
      keptEntries: 0,
      rules,
      // Always use the longest election timeout, so that the script chooses the candidate.
      random: () => 0.999,
    });
    this.#nodes.set(id, { raft, disk, applied: [], writing: [], slowDisk: false, incarnation });
    if (old !== undefined) {
      for (const peer of this.#nodes.keys()) {
        if (peer !== id) this.#step(peer, { kind: 'peer-restarted', peer: id });
      }
    }
    this.#takeEffects(id);
  }

  #crash(id: NodeId): void {
    const node = this.#node(id);
    node.raft = null;
    node.writing = [];
    this.#inFlight = this.#inFlight.filter(({ to }) => to !== id);
  }

  #step(id: NodeId, input: Input): void {
    this.#node(id).raft?.step(input);
    this.#takeEffects(id);
  }

  #takeEffects(id: NodeId): void {
    const node = this.#node(id);
    if (node.raft === null) return;
    const effects: Effects = node.raft.takeEffects();
    for (const { to, message } of effects.send) this.#send(id, to, message);
    if (effects.append !== null) {
      const { append } = effects;
      if (append.base !== null || append.entries.length > 0 || append.hardState !== null) {
        this.#print(`${id} writes ${describeWrite(append)}`);
      }
      node.writing.push(append);
    }
    if (effects.restore !== null) {
      this.#print(`${id} restores snapshot ${describePosition(effects.restore.base)}`);
      node.applied = textFrom(effects.restore.data).split(' ');
    }
    node.applied.push(...effects.apply.map(describeEntry));
    if (effects.apply.length > 0) this.#print(`${id} applies ${describeEntries(effects.apply)}`);
    for (const read of effects.reads) this.#print(`${id} serves read ${read}`);
    for (const { request, outcome } of effects.changes) this.#print(`${id} change ${request}: ${outcome}`);
    for (const { request, reason } of effects.refused) this.#print(`${id} refuses ${request}: ${reason}`);
    if (!node.slowDisk && node.writing.length > 0) this.#flush(id);
    if (effects.install !== null) {
      this.#print(`${id} stores the snapshot at ${describePosition(effects.install.base)}`);
      node.disk.save(effects.install);
      this.#step(id, { kind: 'snapshot-stored', snapshot: effects.install });
    }
    if (effects.snapshotWanted) this.#takeSnapshot(id);
  }

  #takeSnapshot(id: NodeId, padding = 0): void {
    const { raft, applied, disk } = this.#node(id);
    if (raft === null) return;
    const snapshot = { ...raft.snapshotPoint, data: bytesOf(applied.join(' '), padding) };
    this.#print(
      `${id} takes a snapshot at ${describePosition(snapshot.base)}, ${snapshot.data.length} bytes`,
    );
    disk.save(snapshot);
    this.#step(id, { kind: 'snapshot-taken', snapshot });
  }

  #flush(id: NodeId): void {
    const node = this.#node(id);
    const written = node.writing;
    node.writing = [];
    for (const write of written) {
      node.disk.write(write);
      for (const { to, message } of write.then) this.#send(id, to, message);
      node.raft?.step({ kind: 'persisted', sequence: write.sequence });
    }
    this.#takeEffects(id);
  }

  #send(from: NodeId, to: NodeId, message: Message): void {
    const lost = this.#cut.has(`${from}>${to}`) || this.#nodes.get(to)?.raft === null;
    this.#print(`${from} > ${to} ${describeMessage(message)}${lost ? ' (lost)' : ''}`);
    if (!lost) this.#inFlight.push({ from, to, message });
  }

  /** Delivers the matching messages that are in flight now. Their responses stay in flight. */
  #deliver(wanted: (inFlight: InFlightMessage) => boolean): void {
    const due = this.#inFlight.filter(wanted);
    this.#inFlight = this.#inFlight.filter((inFlight) => !wanted(inFlight));
    for (const { from, to, message } of due) this.#step(to, { kind: 'message', from, message });
  }

  #settle(): void {
    for (let left = maxDeliveries; left > 0; left -= 1) {
      const next = this.#inFlight.shift();
      if (next === undefined) return;
      this.#step(next.to, { kind: 'message', from: next.from, message: next.message });
    }
    throw new Error(`The cluster did not settle within ${maxDeliveries} messages.`);
  }

  #printStatus(): void {
    for (const [id, { raft }] of this.#nodes) {
      if (raft === null) this.#print(`${id} down`);
      else {
        const { role, term, leader, commitIndex, lastLogIndex } = raft.status;
        this.#print(
          `${id} ${role} term ${term} leader ${leader ?? '-'} commit ${commitIndex} last ${lastLogIndex}`,
        );
      }
    }
  }

  /**
   * Runs a script command such as `change n1 voters n1 n2 learners n3`, which sends a membership change to
   * n1.
   */
  #change(id: NodeId, words: readonly string[]): void {
    const { raft } = this.#node(id);
    const boundary = words.indexOf('learners');
    const voters = words.slice(1, boundary < 0 ? undefined : boundary);
    const learners = boundary < 0 ? [] : words.slice(boundary + 1);
    this.#step(id, {
      kind: 'change',
      request: this.#next(),
      target: { voters, learners },
      onTopOf: raft?.status.configIndex ?? 0,
    });
  }

  #printMembers(): void {
    for (const [id, { raft }] of this.#nodes) {
      if (raft === null) continue;
      const { configIndex } = raft.status;
      this.#print(`${id} ${configIndex}: ${describeConfiguration(raft.snapshotPoint.configuration)}`);
    }
  }

  #printLogs(): void {
    for (const [id, { disk }] of this.#nodes) {
      const snapshot = disk.snapshot === null ? '' : `snapshot at ${describePosition(disk.snapshot.base)}, `;
      this.#print(`${id} on disk: ${snapshot}${disk.entries.map(describeEntry).join(', ') || 'nothing'}`);
    }
  }

  #print(line: string): void {
    this.#trace.push(line);
  }

  #next(): number {
    this.#lastRequest += 1;
    return this.#lastRequest;
  }

  #node(id: NodeId): Scripted {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`The script has no node ${id}.`);
    return node;
  }
}

function bytesOf(text: string, padding: number): Uint8Array {
  const bytes = new Uint8Array(text.length + padding);
  bytes.set(Array.from(text, (character) => character.charCodeAt(0)));
  return bytes;
}

function textFrom(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => (byte === 0 ? '' : String.fromCharCode(byte))).join('');
}
