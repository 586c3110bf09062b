/**
 * Client sessions cache each client's latest result, so that a retried request takes effect only once (thesis
 * §6.3). They are part of the replicated state, so every node evicts the same session at the same entry.
 */
import type { ByteReader, ByteWriter } from '../encoding/bytes.ts';
import { oneOf, optional, text } from '../encoding/formats.ts';
import type { SessionKey } from './command.ts';

/** The outcome of an operation. */
export type OperationResult =
  | { readonly kind: 'written' }
  | { readonly kind: 'swapped' }
  | { readonly kind: 'not-swapped'; readonly value: string | null };

const resultFormat = oneOf<OperationResult>('a result', {
  written: {},
  swapped: {},
  'not-swapped': { value: optional(text) },
});

interface Session {
  readonly number: number;
  readonly result: OperationResult;
  readonly bytes: number;
}

export interface SessionLimits {
  /** Maximum number of sessions. Beyond it, the least recently used session is evicted. */
  readonly maxClients: number;
  /** Approximate maximum size of all sessions together. */
  readonly maxBytes: number;
}

export const sessionLimits: SessionLimits = { maxClients: 65_536, maxBytes: 2 ** 26 };

/**
 * Estimated size of a session without its strings. A fixed estimate makes all nodes evict the same sessions.
 */
const overheadBytes = 64;

export class Sessions {
  readonly #limits: SessionLimits;
  /** Ordered by each client's latest request, oldest first. */
  readonly #sessions = new Map<string, Session>();
  #bytes = 0;

  constructor(limits: SessionLimits = sessionLimits) {
    this.#limits = limits;
  }

  /**
   * Returns the cached result of a retried request, `superseded` if a later request of the client was
   * applied, or undefined if the request is new.
   */
  find({ client, number }: SessionKey): OperationResult | 'superseded' | undefined {
    const session = this.#sessions.get(client);
    if (session === undefined || session.number < number) return undefined;
    return session.number === number ? session.result : 'superseded';
  }

  remember({ client, number }: SessionKey, result: OperationResult): void {
    this.#forget(client);
    const value = result.kind === 'not-swapped' ? (result.value ?? '') : '';
    const bytes = overheadBytes + client.length + value.length;
    this.#sessions.set(client, { number, result, bytes });
    this.#bytes += bytes;
    if (this.#isWithinLimits()) return;
    for (const oldest of this.#sessions.keys()) {
      if (oldest !== client) this.#forget(oldest);
      if (this.#isWithinLimits()) return;
    }
  }

  #isWithinLimits(): boolean {
    return this.#sessions.size <= this.#limits.maxClients && this.#bytes <= this.#limits.maxBytes;
  }

  write(writer: ByteWriter): void {
    writer.u32(this.#sessions.size);
    for (const [client, { number, result }] of this.#sessions) {
      writer.text(client);
      writer.u53(number);
      resultFormat.write(writer, result);
    }
  }

  /** Reads the sessions from a snapshot, preserving their eviction order. */
  static read(reader: ByteReader, limits?: SessionLimits): Sessions {
    const sessions = new Sessions(limits);
    for (let left = reader.u32(); left > 0; left -= 1) {
      const key = { client: reader.text(), number: reader.u53() };
      sessions.remember(key, resultFormat.read(reader));
    }
    return sessions;
  }

  #forget(client: string): void {
    const session = this.#sessions.get(client);
    if (session === undefined) return;
    this.#sessions.delete(client);
    this.#bytes -= session.bytes;
  }
}
