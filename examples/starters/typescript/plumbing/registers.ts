/** The state machine that Raft replicates: a map from keys to strings. */
import type { Command, Result } from './types.ts';

export interface RegistersDump {
  values: Record<string, string>;
  hash: string;
}

export class Registers {
  /** The hash of all applied commands, so that the lab can compare the nodes. */
  hash = '';
  #values = new Map<string, string>();

  /** Returns the result for the client. */
  read(key: string): Result {
    return { value: this.#values.get(key) ?? null };
  }

  /** Executes a write or a compare-and-set, and returns the result for the client. */
  apply(command: Command): Result {
    const { key, value } = command;
    this.hash = hashOf(JSON.stringify([this.hash, key, value]));
    const current = this.read(key);
    if (command.op === 'cas' && current.value !== command.from) return { swapped: false, ...current };
    this.#values.set(key, value);
    return command.op === 'cas' ? { swapped: true } : {};
  }

  /** Returns a copy of the whole state. */
  dump(): RegistersDump {
    return { values: Object.fromEntries(this.#values), hash: this.hash };
  }

  restore(dump: RegistersDump): void {
    this.#values = new Map(Object.entries(dump.values));
    this.hash = dump.hash;
  }
}

/** Returns 16 hexadecimal digits. It needs nothing from Node, so that a browser can run it too. */
function hashOf(text: string): string {
  let [low, high] = [0x811c9dc5, 0x9e3779b9];
  for (let at = 0; at < text.length; at++) {
    low = Math.imul(low ^ text.charCodeAt(at), 0x01000193);
    high = Math.imul(high ^ low ^ (high >>> 15), 0x85ebca6b);
  }
  return [high, low].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
}
