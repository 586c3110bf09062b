/** Helpers for mutants that intercept the inputs, messages or effects of an otherwise correct core. */
import type { Effects, Input } from '../core/effects.ts';
import type { HardState } from '../core/entry.ts';
import type { NodeId } from '../core/ids.ts';
import type { Message, Outgoing } from '../core/messages.ts';
import { Raft } from '../core/raft.ts';
import type { Rules } from '../core/rules.ts';
import type { RaftOptions } from '../core/state.ts';
import type { ChangeParts } from './mutant.ts';

/** Passes every incoming message through `change`. Returning null drops the message. */
export function rewriteIncoming(
  change: (message: Message, node: Raft, from: NodeId) => Message | null,
): ChangeParts {
  class RewritesIncoming extends Raft {
    override step(input: Input, nowMs?: number): void {
      if (input.kind !== 'message') {
        super.step(input, nowMs);
        return;
      }
      const message = change(input.message, this, input.from);
      if (message !== null) super.step({ ...input, message }, nowMs);
    }
  }
  return withCore(RewritesIncoming);
}

/** Passes the core's effects through `change`. */
export function rewriteEffects(change: (effects: Effects, node: Raft) => Effects): ChangeParts {
  class RewritesEffects extends Raft {
    override takeEffects(): Effects {
      return change(super.takeEffects(), this);
    }
  }
  return withCore(RewritesEffects);
}

/** Passes every outgoing message through `change`. Returning null drops the message. */
export function rewriteOutgoing(change: (outgoing: Outgoing, node: Raft) => Outgoing | null): ChangeParts {
  return rewriteEffects((effects, node) => withMessages(effects, (outgoing) => change(outgoing, node)));
}

/** Returns the effects with every message replaced by what `change` returns. Null drops the message. */
export function withMessages(
  effects: Effects,
  change: (outgoing: Outgoing) => Outgoing | readonly Outgoing[] | null,
): Effects {
  const changed = (all: readonly Outgoing[]): Outgoing[] => all.flatMap((outgoing) => change(outgoing) ?? []);
  const { send, append } = effects;
  return {
    ...effects,
    send: changed(send),
    append: append === null ? null : { ...append, then: changed(append.then) },
  };
}

/** Passes the hard state through `change` before it is persisted. */
export function rewriteHardState(change: (hardState: HardState, node: Raft) => HardState): ChangeParts {
  return rewriteEffects((effects, node) => {
    const { append } = effects;
    if (append === null) return effects;
    const hardState = append.hardState && change(append.hardState, node);
    return { ...effects, append: { ...append, hardState } };
  });
}

/** Overrides rules with versions that depend on the node's options or state. */
export const overrideRules =
  (rulesOf: (options: RaftOptions, self: () => Raft) => Partial<Rules>): ChangeParts =>
  () => ({
    createRaft: (options) => {
      const raft: Raft = new Raft({
        ...options,
        rules: { ...options.rules, ...rulesOf(options, () => raft) },
      });
      return raft;
    },
  });

export function withCore(Core: new (options: RaftOptions) => Raft): ChangeParts {
  return () => ({ createRaft: (options) => new Core(options) });
}
