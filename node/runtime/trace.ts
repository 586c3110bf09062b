/**
 * Makes a node's trace, so that others can say which rule of Raft it breaks (`docs/trace.md`): a line at each
 * moment that counts. A promise is told when the disk has it and before anybody hears of it, and a loss
 * before it happens.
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

/** `raft` names the event; the other fields are those of `docs/trace.md`. */
export interface TraceLine {
  readonly raft: string;
  readonly [field: string]: unknown;
}

/** The same parts, which tell their actions. */
export function traced(parts: Composition, tell: (lines: readonly TraceLine[]) => void): Composition {
  const trace = new Trace(tell);
  return {
    ...parts,
    async openStorage(options) {
      const storage = await parts.openStorage(options);
      const { log, recovered } = storage;
      trace.begins(recovered);
      const append = log.append.bind(log);
      log.append = (write, done) => {
        trace.loses(write.truncateFrom);
        append(write, () => {
          trace.wrote();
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
        if (before.role === 'leader' && core.status.role !== 'leader') trace.stepsDown(before);
      };
      const takeEffects = core.takeEffects.bind(core);
      core.takeEffects = () => {
        const effects = takeEffects();
        trace.does(effects, core.status);
        return effects;
      };
      return core;
    },
    createRegisters() {
      const registers = parts.createRegisters();
      const apply = registers.apply.bind(registers);
      registers.apply = (entry) => {
        tell([{ raft: 'apply', index: entry.index, command: commandOf(entry) }]);
        return apply(entry);
      };
      return registers;
    },
  };
}

/** A write on its way to the disk, which is told when it is there. */
interface PendingWrite {
  readonly write: AppendEffect;
  /** The leader's snapshot takes the log's place; the log ends here then. */
  readonly installedUpTo: LogIndex | null;
}

class Trace {
  readonly #tell: (lines: readonly TraceLine[]) => void;
  readonly #pending: PendingWrite[] = [];
  /** Of the entries that are not committed yet, and of the last one that is. */
  readonly #terms = new Map<LogIndex, Term>();
  #term: Term = 0;
  #votedFor: NodeId | null = null;
  /** The core's, which may be on its way to the disk. */
  #nextTerm: Term = 0;
  #ledTerm: Term = 0;
  #commit: LogIndex = 0;
  #configIndex: LogIndex = 0;
  #acked: Position = { index: 0, term: 0 };

  constructor(tell: (lines: readonly TraceLine[]) => void) {
    this.#tell = tell;
  }

  begins({ hardState: { term, votedFor }, base, entries }: RecoveredState): void {
    this.#term = term;
    this.#nextTerm = term;
    this.#votedFor = votedFor;
    this.#terms.set(base.index, base.term);
    for (const entry of entries) this.#terms.set(entry.index, entry.term);
    const last = entries.at(-1)?.index ?? base.index;
    this.#tell([
      { raft: 'start', term, vote: votedFor, last, snapshot: base.index, snapshotTerm: base.term },
      ...entries.map(appended),
    ]);
  }

  /** A leader commits in its own term, also if the same turn brings a later one. */
  stepsDown(before: Core['status']): void {
    const lines = this.#reaches(before, before.term);
    if (lines.length > 0) this.#tell(lines);
  }

  /** The core's effects, before they are carried out. */
  does({ send, append, restore }: Effects, status: Core['status']): void {
    this.#nextTerm = append?.hardState?.term ?? this.#nextTerm;
    if (append !== null) {
      const isInstalled = restore !== null && append.base !== null;
      this.#pending.push({ write: append, installedUpTo: isInstalled ? status.lastLogIndex : null });
      if (append.base !== null) this.#terms.set(append.base.position.index, append.base.position.term);
      for (const entry of append.entries) this.#terms.set(entry.index, entry.term);
    }
    const lines = [...this.#reaches(status, this.#nextTerm), ...this.#acknowledges(send)];
    if (lines.length > 0) this.#tell(lines);
  }

  /** An election that was won, and a commit index or a configuration that is new, in the core's term. */
  #reaches(status: Core['status'], coreTerm: Term): TraceLine[] {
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

  /** Entries are about to be cut off the end of the log. */
  loses(truncateFrom: LogIndex | null): void {
    if (truncateFrom !== null) this.#tell([{ raft: 'truncate', index: truncateFrom }]);
  }

  /** The write that was longest on its way is on disk. */
  wrote(): void {
    const done = this.#pending.shift();
    if (done === undefined) return;
    const { write, installedUpTo: last } = done;
    const { base, hardState, then } = write;
    const term = hardState?.term ?? this.#term;
    // The loss of entries that a later write deletes again is told already.
    const lostFrom = Math.min(...this.#pending.map((later) => later.write.truncateFrom ?? Infinity));
    const entries = write.entries.filter(({ index }) => index < lostFrom);
    const lines: TraceLine[] = [];
    if (base !== null && last !== null) lines.push({ raft: 'install', ...base.position, last });
    // A vote was given for the log as it was; the entries of its term came after it.
    lines.push(...entries.filter((entry) => entry.term < term).map(appended));
    if (hardState !== null && (term !== this.#term || hardState.votedFor !== this.#votedFor)) {
      this.#term = term;
      this.#votedFor = hardState.votedFor;
      lines.push({ raft: 'vote', term, vote: hardState.votedFor });
    }
    lines.push(...entries.filter((entry) => entry.term >= term).map(appended));
    lines.push(...this.#acknowledges(then).filter(({ index }) => Number(index) < lostFrom));
    if (lines.length > 0) this.#tell(lines);
  }

  #acknowledges(outgoing: readonly Outgoing[]): TraceLine[] {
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

/** The longest part of a value that is told in full; a checksum stands for the rest. */
const valueLengthMax = 40;

/** A command in words: equal for equal commands, and for no others. */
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
