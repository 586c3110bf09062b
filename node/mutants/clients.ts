/** Mutants that replicate correctly, but give clients incorrect responses (docs/reference/contract.md). */
import type { Effects, Input } from '../core/effects.ts';
import type { Entry } from '../core/entry.ts';
import { Raft } from '../core/raft.ts';
import { decodeCommand, encodeCommand } from '../registers/command.ts';
import type { AppliedCommand } from '../registers/registers.ts';
import { Registers } from '../registers/registers.ts';
import type { Mutations } from './mutant.ts';
import { withCore } from './interceptors.ts';

/** Returns the entry with the idempotency key removed from its command. */
export function withoutSession(entry: Entry): Entry {
  const { payload } = entry;
  if (payload.kind !== 'command') return entry;
  const command = encodeCommand({ ...decodeCommand(payload.command), session: null });
  return { ...entry, payload: { ...payload, command } };
}

class RegistersWithoutSessions extends Registers {
  override apply(entry: Entry): AppliedCommand | null {
    return super.apply(withoutSession(entry));
  }
}

class RegistersWithoutEmpty extends Registers {
  override read(key: string): string | null {
    const value = super.read(key);
    return value === '' ? null : value;
  }
}

/** Applies each entry as soon as it is written, before it is committed. */
class AppliesWritten extends Raft {
  #applied = 0;

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    this.#applied = effects.restore?.base.index ?? this.#applied;
    const apply = [...effects.apply, ...(effects.append?.entries ?? [])].filter(({ index }) => {
      const isNext = index === this.#applied + 1;
      if (isNext) this.#applied = index;
      return isNext;
    });
    return { ...effects, apply };
  }
}

/** Keeps the commands that were uncommitted when it stepped down, and appends them when it leads again. */
class ProposesAgain extends Raft {
  readonly #pending = new Map<number, Uint8Array>();

  override step(input: Input, nowMs?: number): void {
    const { state } = this;
    const [wasLeader, { lastIndex }] = [state.role.kind === 'leader', state.log];
    super.step(input, nowMs);
    if (state.role.kind !== 'leader') return;
    const { log, term } = state;
    if (wasLeader) {
      for (const { index, payload } of log.slice(lastIndex + 1, log.lastIndex, Infinity))
        if (payload.kind === 'command') this.#pending.set(index, payload.command);
      return;
    }
    for (const command of this.#pending.values())
      log.append({ index: log.lastIndex + 1, term, payload: { kind: 'command', command } });
    this.#pending.clear();
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    if (this.state.role.kind === 'leader') for (const { index } of effects.apply) this.#pending.delete(index);
    return effects;
  }
}

export const clients: Mutations = {
  'early-ack': { parts: () => ({ acknowledgeAt: 'appended' }) },
  'denies-appended': { parts: () => ({ atDeadline: 'refused' }) },
  'applies-twice': { parts: () => ({ createRegisters: () => new RegistersWithoutSessions() }) },
  'forgets-sessions': {
    parts: () => ({ createRegisters: () => new Registers({ maxClients: 1, maxBytes: 2 ** 26 }) }),
  },
  'applies-early': { parts: withCore(AppliesWritten) },
  'empty-is-null': { parts: () => ({ createRegisters: () => new RegistersWithoutEmpty() }) },
  'proposes-again': { parts: withCore(ProposesAgain) },
};
