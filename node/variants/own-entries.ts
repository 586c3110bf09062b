/** Variants that differ in the entries that a leader appends without a client's write. */
import { isJoint } from '../core/configuration.ts';
import type { Input } from '../core/effects.ts';
import type { Payload } from '../core/entry.ts';
import type { Leader, State } from '../core/state.ts';
import type { Hooks, Step, Variants } from './variant.ts';

function append({ log, term }: State, payload: Payload): void {
  log.append({ index: log.lastIndex + 1, term, payload });
}

/** Whether the node is a leader that may append. A leader's log must not grow during a leadership transfer. */
function mayAppend({ role }: State): boolean {
  return role.kind === 'leader' && role.transfer === null;
}

/**
 * Returns a `step` hook that deletes a new leader's no-op entry before it is stored or sent.
 * The entry stays if a membership change is unfinished, because only a commit can finish it.
 */
function withoutFirstEntry(state: State): NonNullable<Hooks['step']> {
  return (input, next) => {
    const roleBefore = state.role.kind;
    next(input);
    const { role, log, commit, configuration } = state;
    if (roleBefore === 'leader' || role.kind !== 'leader' || log.last.term !== state.term) return;
    const uncommitted = log.slice(commit + 1, log.lastIndex, Infinity);
    if (isJoint(configuration) || uncommitted.some(({ payload }) => payload.kind === 'configuration')) return;
    log.truncate(log.lastIndex);
  };
}

/** Inputs that a leader puts aside until an entry is committed, or until it is no longer the leader. */
class DeferredInputs {
  readonly #state: State;
  #waiting: { readonly input: Input; readonly leader: Leader; readonly index: number }[] = [];

  constructor(state: State) {
    this.#state = state;
  }

  /** Defers the input until the entry that is now the last one is committed. */
  add(input: Input, leader: Leader): void {
    this.#waiting.push({ input, leader, index: this.#state.log.lastIndex });
  }

  readonly release = (next: Step): void => {
    const { role, commit } = this.#state;
    const due = this.#waiting.filter(({ leader, index }) => leader !== role || index <= commit);
    this.#waiting = this.#waiting.slice(due.length);
    for (const { input } of due) next(input);
  };
}

export const ownEntries: Variants = {
  'no-no-op': {
    hooks(state) {
      const step = withoutFirstEntry(state);
      const deferred = new DeferredInputs(state);
      return {
        step(input, next) {
          const { role, log, term, commit } = state;
          const isRead =
            input.kind === 'read' || (input.kind === 'message' && input.message.kind === 'read-index');
          // Reads and membership changes need a committed entry of the leader's term, so they create one.
          if (role.kind === 'leader' && (isRead || input.kind === 'change') && log.termAt(commit) !== term) {
            if (log.last.term !== term) append(state, { kind: 'no-op' });
            if (input.kind === 'change') {
              deferred.add(input, role);
              return;
            }
          }
          step(input, next);
        },
        beforeEffects: deferred.release,
      };
    },
  },
  'no-op-after-commit': {
    hooks: (state) => ({
      beforeEffects() {
        const { log, commit } = state;
        if (
          mayAppend(state) &&
          commit === log.lastIndex &&
          log.payloadAt(commit)?.kind === 'command' &&
          log.last.term === state.term
        )
          append(state, { kind: 'no-op' });
      },
    }),
  },
  'reads-through-log': {
    hooks(state) {
      const deferred = new DeferredInputs(state);
      return {
        step(input, next) {
          if (input.kind === 'read' && state.role.kind === 'leader' && mayAppend(state)) {
            append(state, { kind: 'no-op' });
            deferred.add(input, state.role);
          } else next(input);
        },
        beforeEffects: deferred.release,
      };
    },
  },
};
