/**
 * Wrappers that report the calls to a node's Raft core and state machine. They are classes because V8 stores
 * an object literal with getters as a hash table, which slows down every step of the simulation.
 */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { AppliedCommand } from '@raft-lab/node/registers/registers.ts';
import type { Core, StateMachine } from '@raft-lab/node/runtime/driver.ts';

interface CoreListener {
  readonly beforeStep: (input: Input) => void;
  readonly onEffects: (effects: Effects) => void;
}

export class WatchedCore implements Core {
  readonly #core: Core;
  readonly #listener: CoreListener;

  constructor(core: Core, listener: CoreListener) {
    this.#core = core;
    this.#listener = listener;
  }

  get status(): Core['status'] {
    return this.#core.status;
  }

  get latestSnapshotIndex(): number {
    return this.#core.latestSnapshotIndex;
  }

  get snapshotPoint(): Core['snapshotPoint'] {
    return this.#core.snapshotPoint;
  }

  step(input: Input, nowMs?: number): void {
    this.#listener.beforeStep(input);
    this.#core.step(input, nowMs);
  }

  takeEffects(): Effects {
    const effects = this.#core.takeEffects();
    this.#listener.onEffects(effects);
    return effects;
  }
}

interface StateMachineListener {
  readonly beforeApply: (entry: Entry) => void;
  readonly afterApply: (applied: AppliedCommand | null) => void;
  readonly afterRestore: () => void;
}

export class WatchedStateMachine implements StateMachine {
  readonly #machine: StateMachine;
  readonly #listener: StateMachineListener;

  constructor(machine: StateMachine, listener: StateMachineListener) {
    this.#machine = machine;
    this.#listener = listener;
  }

  get appliedIndex(): number {
    return this.#machine.appliedIndex;
  }

  get appliedHash(): string {
    return this.#machine.appliedHash;
  }

  read(key: string): string | null {
    return this.#machine.read(key);
  }

  snapshot(): Uint8Array {
    return this.#machine.snapshot();
  }

  apply(entry: Entry): AppliedCommand | null {
    this.#listener.beforeApply(entry);
    const applied = this.#machine.apply(entry);
    this.#listener.afterApply(applied);
    return applied;
  }

  restore(bytes: Uint8Array): void {
    this.#machine.restore(bytes);
    this.#listener.afterRestore();
  }
}
