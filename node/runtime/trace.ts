/**
 * Emits the node's trace (`docs/reference/trace.md`): a stream of events from which the lab identifies violated Raft
 * rules. A state change is traced after it is durable and before any message reveals it. A log truncation is
 * traced before it happens.
 */
import type { AppendEffect, Effects } from '../core/effects.ts';
import type { Entry, Position } from '../core/entry.ts';
import type { LogIndex, NodeId, Term } from '../core/ids.ts';
import type { Outgoing } from '../core/messages.ts';
import type { RecoveredState } from '../core/state.ts';
import { crc32c } from '../encoding/crc32c.ts';
import { decodeCommand } from '../registers/command.ts';
import type { Composition } from './composition.ts';
import type { Core } from './driver.ts';

/** One event of the trace. The field `raft` holds the event type, and `docs/reference/trace.md` defines the others. */
export interface TraceLine {
  readonly raft: string;
  readonly [field: string]: unknown;
}

/** Wraps the components of a node so that they emit trace lines. */
export function traced(parts: Composition, emit: (lines: readonly TraceLine[]) => void): Composition {
  const trace = new Trace(emit);
  return {
    ...parts,
    async openStorage(options) {
      const storage = await parts.openStorage(options);
      const { log, recovered } = storage;
      trace.onStart(recovered);
      const append = log.append.bind(log);
      log.append = (write, done) => {
        trace.onTruncate(write.truncateFrom);
        append(write, () => {
          trace.onPersisted();
          done();
        });
      };
      return storage;
    },
    createRaft(options) {
      const core = parts.createRaft(options);
      const step = core.step.bind(core);
      core.step = (input, nowMs) => {
        const before = core.status;
        step(input, nowMs);
        if (before.role === 'leader' && core.status.role !== 'leader') trace.onStepDown(before);
      };
      const takeEffects = core.takeEffects.bind(core);
      core.takeEffects = () => {
        const effects = takeEffects();
        trace.onEffects(effects, core.status);
        return effects;
      };
      return core;
    },
    createRegisters() {
      const registers = parts.createRegisters();
      const apply = registers.apply.bind(registers);
      registers.apply = (entry) => {
        emit([{ raft: 'apply', index: entry.index, command: commandOf(entry) }]);
        return apply(entry);
      };
      return registers;
    },
  };
}

/** A disk write in flight. Its trace events are emitted once it is durable. */
interface PendingWrite {
  readonly write: AppendEffect;
  /** The log's last index if this write installs a snapshot from the leader, otherwise null. */
  readonly installedUpTo: LogIndex | null;
}

class Trace {
  readonly #emit: (lines: readonly TraceLine[]) => void;
  readonly #pending: PendingWrite[] = [];
  /** The terms of the uncommitted entries and of the last committed entry, by index. */
  readonly #terms = new Map<LogIndex, Term>();
  #term: Term = 0;
  #votedFor: NodeId | null = null;
  /** The core's current term, which may not be persisted yet. */
  #nextTerm: Term = 0;
  #ledTerm: Term = 0;
  #commit: LogIndex = 0;
  #configIndex: LogIndex = 0;
  #acked: Position = { index: 0, term: 0 };

  constructor(emit: (lines: readonly TraceLine[]) => void) {
    this.#emit = emit;
  }

  onStart({ hardState: { term, votedFor }, base, entries }: RecoveredState): void {
    this.#term = term;
    this.#nextTerm = term;
    this.#votedFor = votedFor;
    this.#terms.set(base.index, base.term);
    for (const entry of entries) this.#terms.set(entry.index, entry.term);
    const last = entries.at(-1)?.index ?? base.index;
    this.#emit([
      { raft: 'start', term, vote: votedFor, last, snapshot: base.index, snapshotTerm: base.term },
      ...entries.map(appended),
    ]);
  }

  /**
   * Traces the entries that a leader committed just before it stepped down. If they were traced later, they
   * would appear under the new, higher term instead of the leader's own term.
   */
  onStepDown(before: Core['status']): void {
    const lines = this.#statusLines(before, before.term);
    if (lines.length > 0) this.#emit(lines);
  }

  /** Emits the trace events for a batch of the core's effects, before the driver performs those effects. */
  onEffects({ send, append, restore }: Effects, status: Core['status']): void {
    this.#nextTerm = append?.hardState?.term ?? this.#nextTerm;
    if (append !== null) {
      const isInstalled = restore !== null && append.base !== null;
      this.#pending.push({ write: append, installedUpTo: isInstalled ? status.lastLogIndex : null });
      if (append.base !== null) this.#terms.set(append.base.position.index, append.base.position.term);
      for (const entry of append.entries) this.#terms.set(entry.index, entry.term);
    }
    const lines = [...this.#statusLines(status, this.#nextTerm), ...this.#ackLines(send)];
    if (lines.length > 0) this.#emit(lines);
  }

  /** Returns the trace events for a newly won election, a new commit index and a new configuration. */
  #statusLines(status: Core['status'], coreTerm: Term): TraceLine[] {
    const { term, role, commitIndex, configIndex, voters, outgoing } = status;
    const lines: TraceLine[] = [];
    if (role === 'leader' && term !== this.#ledTerm) {
      this.#ledTerm = term;
      lines.push({ raft: 'leader', term });
    }
    if (commitIndex > this.#commit) {
      const entryTerm = this.#terms.get(commitIndex);
      lines.push({ raft: 'commit', term: coreTerm, index: commitIndex, entryTerm });
      for (let index = this.#commit; index < commitIndex; index += 1) this.#terms.delete(index);
      this.#commit = commitIndex;
    }
    if (configIndex !== this.#configIndex) {
      this.#configIndex = configIndex;
      lines.push({ raft: 'config', index: configIndex, voters, outgoing });
    }
    return lines;
  }

  /** Traces a truncation that is about to be written. */
  onTruncate(truncateFrom: LogIndex | null): void {
    if (truncateFrom !== null) this.#emit([{ raft: 'truncate', index: truncateFrom }]);
  }

  /** Traces the oldest write in flight, which has just become durable. */
  onPersisted(): void {
    const done = this.#pending.shift();
    if (done === undefined) return;
    const { write, installedUpTo: last } = done;
    const { base, hardState, then } = write;
    const term = hardState?.term ?? this.#term;
    // A later disk write may truncate some of these entries. Truncations are traced in advance, so the trace
    // already shows those entries as deleted. Leave them out.
    const lostFrom = Math.min(...this.#pending.map((later) => later.write.truncateFrom ?? Infinity));
    const entries = write.entries.filter(({ index }) => index < lostFrom);
    const lines: TraceLine[] = [];
    if (base !== null && last !== null) lines.push({ raft: 'install', ...base.position, last });
    // Trace the entries of earlier terms before the vote, because the node had them when it voted. Trace the
    // entries of the vote's own term after the vote.
    lines.push(...entries.filter((entry) => entry.term < term).map(appended));
    if (hardState !== null && (term !== this.#term || hardState.votedFor !== this.#votedFor)) {
      this.#term = term;
      this.#votedFor = hardState.votedFor;
      lines.push({ raft: 'vote', term, vote: hardState.votedFor });
    }
    lines.push(...entries.filter((entry) => entry.term >= term).map(appended));
    lines.push(...this.#ackLines(then).filter(({ index }) => Number(index) < lostFrom));
    if (lines.length > 0) this.#emit(lines);
  }

  #ackLines(outgoing: readonly Outgoing[]): TraceLine[] {
    return outgoing.flatMap(({ message }) => {
      if (message.kind !== 'append-ack' && message.kind !== 'heartbeat-ack') return [];
      const { term, matched: index } = message;
      if (term === this.#acked.term && index <= this.#acked.index) return [];
      this.#acked = { term, index };
      return index === 0 ? [] : [{ raft: 'ack', term, index }];
    });
  }
}

function appended(entry: Entry): TraceLine {
  const { index, term, payload } = entry;
  const line = { raft: 'append', index, term, command: commandOf(entry) };
  if (payload.kind !== 'configuration') return line;
  const { voters, outgoing } = payload.configuration;
  return { ...line, voters, outgoing };
}

/** Register values longer than this are truncated in the trace and followed by a checksum. */
const valueLengthMax = 40;

/**
 * Describes an entry's command for the trace. The lab compares these descriptions to detect nodes with
 * different commands.
 */
function commandOf({ payload }: Entry): string {
  switch (payload.kind) {
    case 'no-op':
      return 'no-op';
    case 'configuration':
      return `configuration ${payload.configuration.voters.join(' ')}`;
    case 'command': {
      const { operation } = decodeCommand(payload.command);
      const { key } = operation;
      return operation.kind === 'write'
        ? `put ${key} ${shortened(operation.value)}`
        : `cas ${key} ${shortened(operation.from ?? 'null')} ${shortened(operation.to)}`;
    }
  }
}

function shortened(value: string): string {
  if (value.length <= valueLengthMax) return value;
  return `${value.slice(0, valueLengthMax)}…${crc32c(new TextEncoder().encode(value)).toString(16)}`;
}
