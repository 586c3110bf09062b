/**
 * Fake leaders replay commands that the lab recorded from the node. Many services put a request ID into each
 * command, and drop a command whose ID they have seen, or that is older than one they have seen. A read that
 * misses such a write proves nothing, so this class tracks which registers it concerns.
 */
import type { LogEntry } from '../../formats/history/rpc.ts';
import { entryFor, type Commands } from './commands.ts';

export class ReplayedWrites {
  readonly #harness: { readonly commands: Commands };
  /** The position in `commands.writes` of the latest recording that has been replayed. */
  #newest = -1;
  /** The value of the last write to each key, or undefined if a correct node may have dropped that write. */
  readonly #values = new Map<string, string | undefined>();

  constructor(harness: { readonly commands: Commands }) {
    this.#harness = harness;
  }

  /** Returns the log entry with which a fake leader writes `value` to `key`. */
  replay(term: number, key: string, value: string): LogEntry {
    const { commands } = this.#harness;
    const entry = entryFor(commands, term, { key, value });
    const position = commands.writes.findIndex((write) => write.key === key && write.value === value);
    const isCertain = position > this.#newest || this.#values.get(key) === value;
    this.#values.set(key, isCertain ? value : undefined);
    this.#newest = Math.max(this.#newest, position);
    return entry;
  }

  /** Records that the node has acknowledged a client's write to `key`. */
  overwritten(key: string): void {
    this.#values.delete(key);
  }

  /** Returns whether a correct node may have dropped the last write to `key` as a duplicate. */
  mayBeDropped(key: string): boolean {
    return this.#values.has(key) && this.#values.get(key) === undefined;
  }
}
