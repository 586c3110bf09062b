/** An in-memory disk for testing the core. */
import type { Configuration } from '../core/configuration.ts';
import type { AppendEffect } from '../core/effects.ts';
import type { Entry, HardState, Snapshot } from '../core/entry.ts';
import type { RecoveredState } from '../core/state.ts';

export class TestDisk {
  #hardState: HardState = { term: 0, votedFor: null, commit: 0 };
  #entries: readonly Entry[] = [];
  #snapshot: Snapshot | null = null;
  /** The snapshots that were saved. A saved snapshot takes effect only when a log write refers to it. */
  #saved: Snapshot[] = [];

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  get snapshot(): Snapshot | null {
    return this.#snapshot;
  }

  save(snapshot: Snapshot): void {
    this.#saved.push(snapshot);
  }

  write({ base, truncateFrom, entries, hardState }: AppendEffect): void {
    if (base !== null) {
      const named = this.#saved.findLast((saved) => saved.base.index === base.position.index);
      this.#snapshot = named ?? this.#snapshot;
    }
    const first = this.#snapshot?.base.index ?? 0;
    const kept = this.#entries.filter(({ index }) => truncateFrom === null || index < truncateFrom);
    this.#entries = [...kept, ...entries].filter(({ index }) => index > first);
    this.#hardState = hardState ?? this.#hardState;
  }

  /** Returns the state from which a node starts. `firstConfiguration` is used if there is no snapshot. */
  recover(firstConfiguration: Configuration): RecoveredState {
    this.#saved = [];
    const snapshot = this.#snapshot;
    return {
      hardState: this.#hardState,
      base: snapshot?.base ?? { index: 0, term: 0 },
      entries: this.#entries,
      configuration: snapshot?.configuration ?? firstConfiguration,
      snapshot,
    };
  }
}
