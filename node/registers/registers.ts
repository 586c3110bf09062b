/**
 * The replicated state machine: named registers and client sessions. It is deterministic, so the same entries
 * produce the same state on every node.
 */
import type { Entry } from '../core/entry.ts';
import { ByteReader, ByteWriter } from '../encoding/bytes.ts';
import { entryFormat } from '../encoding/entries.ts';
import type { Command, Operation } from './command.ts';
import { decodeCommand } from './command.ts';
import type { OperationResult, SessionLimits } from './sessions.ts';
import { Sessions } from './sessions.ts';

/**
 * An applied command and its result. If a later request of the same client has already been applied, the
 * command is skipped and the result is `superseded`. In that case it is unknown whether an earlier copy of
 * the command took effect.
 */
export interface AppliedCommand {
  readonly command: Command;
  readonly answer: OperationResult | { readonly kind: 'superseded' };
}

const hexBytes = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Returns the lowest byte as two hexadecimal digits. A table is faster than `toString(16)`. */
const hexOf = (value: number): string => hexBytes[value & 0xff] ?? '';

export class Registers {
  readonly #limits: SessionLimits | undefined;
  #values = new Map<string, string>();
  #sessions: Sessions;
  #appliedIndex = 0;
  #hash = 0;
  /** The buffer into which each entry is encoded for the hash. */
  readonly #encoded = new ByteWriter();

  constructor(limits?: SessionLimits) {
    this.#limits = limits;
    this.#sessions = new Sessions(limits);
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /**
   * A running checksum of all applied entries. Correct nodes have the same hash at the same applied index.
   */
  get appliedHash(): string {
    return hexOf(this.#hash >>> 24) + hexOf(this.#hash >>> 16) + hexOf(this.#hash >>> 8) + hexOf(this.#hash);
  }

  read(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  /** Applies the next entry and returns the result for the client, or null if the entry has no command. */
  apply(entry: Entry): AppliedCommand | null {
    this.#encoded.clear();
    entryFormat.write(this.#encoded, entry);
    this.#hash = this.#encoded.checksum(0, this.#encoded.length, this.#hash);
    this.#appliedIndex = entry.index;
    if (entry.payload.kind !== 'command') return null;
    const command = decodeCommand(entry.payload.command);
    if (command.session === null) return { command, answer: this.#perform(command.operation) };
    const earlier = this.#sessions.find(command.session);
    if (earlier === 'superseded') return { command, answer: { kind: 'superseded' } };
    const result = earlier ?? this.#perform(command.operation);
    this.#sessions.remember(command.session, result);
    return { command, answer: result };
  }

  /** Serializes the whole state, including the sessions and the hash. */
  snapshot(): Uint8Array {
    const writer = new ByteWriter();
    writer.u48(this.#appliedIndex);
    writer.u32(this.#hash);
    writer.u32(this.#values.size);
    for (const [key, value] of this.#values) {
      writer.text(key);
      writer.text(value);
    }
    this.#sessions.write(writer);
    return writer.finish();
  }

  /**
   * Replaces the state with a snapshot taken on this or another node.
   * @throws MalformedBytes if the bytes are not a valid snapshot. The state is then unchanged.
   */
  restore(bytes: Uint8Array): void {
    const reader = new ByteReader(bytes);
    const appliedIndex = reader.u48();
    const hash = reader.u32();
    const values = new Map<string, string>();
    for (let left = reader.u32(); left > 0; left -= 1) values.set(reader.text(), reader.text());
    const sessions = Sessions.read(reader, this.#limits);
    reader.end();
    this.#appliedIndex = appliedIndex;
    this.#hash = hash;
    this.#values = values;
    this.#sessions = sessions;
  }

  #perform(operation: Operation): OperationResult {
    const { key } = operation;
    if (operation.kind === 'write') {
      this.#values.set(key, operation.value);
      return { kind: 'written' };
    }
    const value = this.read(key);
    if (value !== operation.from) return { kind: 'not-swapped', value };
    this.#values.set(key, operation.to);
    return { kind: 'swapped' };
  }
}
