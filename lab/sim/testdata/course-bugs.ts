/** Mutants with bugs of course solutions and services, which the conformance tests once missed or misnamed. */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Entry, Position } from '@raft-lab/node/core/entry.ts';
import type { LogIndex, NodeId } from '@raft-lab/node/core/ids.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import {
  rewriteIncoming,
  rewriteOutgoing,
  withCore,
  withMessages,
} from '@raft-lab/node/mutants/interceptors.ts';
import type { ChangeParts, Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { decodeCommand, encodeCommand, type Command } from '@raft-lab/node/registers/command.ts';
import { ExtensibleRaft } from './bug-reports/extensible-raft.ts';
import { Cutting } from './bug-reports/logs.ts';

/** A follower that deletes everything after `prevLogIndex` at every append, even at one without entries. */
class CutsAtEveryAppend extends Cutting {
  override step(input: Input, nowMs?: number): void {
    const { term, log, commit } = this.state;
    if (input.kind === 'message' && input.message.kind === 'append' && input.message.term >= term) {
      const { previous } = input.message;
      if (log.termAt(previous.index) === previous.term) this.cut(Math.max(commit, previous.index) + 1);
    }
    super.step(input, nowMs);
  }
}

/**
 * A follower that keeps the entries after a snapshot, even if they are from another history. The core cannot
 * store such a log, so this class only reports it in vote requests, until the next entry overwrites it.
 */
class KeepsOtherHistory extends ExtensibleRaft {
  #kept: Position | undefined;

  override step(input: Input, nowMs?: number): void {
    const { last } = this.state.log;
    if (input.kind === 'snapshot-stored' && last.index > input.snapshot.base.index) this.#kept = last;
    if (input.kind === 'message' && input.message.kind === 'append' && input.message.entries.length > 0)
      this.#kept = undefined;
    super.step(input, nowMs);
  }

  override takeEffects(): Effects {
    return withMessages(super.takeEffects(), ({ to, message }) => ({
      to,
      message: message.kind === 'vote-request' ? { ...message, last: this.#kept ?? message.last } : message,
    }));
  }
}

/** A leader that keeps a peer's match index across elections, until any response of that peer replaces it. */
class KeepsMatchUntilResponse extends ExtensibleRaft {
  readonly #matched = new Map<NodeId, LogIndex>();

  override step(input: Input, nowMs?: number): void {
    if (input.kind === 'message' && 'matched' in input.message)
      this.#matched.set(input.from, input.message.matched);
    super.step(input, nowMs);
    const { role, term, lastLogIndex } = this.status;
    if (role !== 'leader' || input.kind !== 'message' || input.message.kind !== 'append-ack') return;
    for (const [from, held] of this.#matched) {
      const matched = Math.min(held, lastLogIndex);
      super.step({ kind: 'message', from, message: { kind: 'append-ack', term, matched } }, nowMs);
    }
  }
}

/**
 * A service that responds to a waiting client when another command is applied at the index of its write.
 * @param isConfused whether the service takes the `applied` command for the `own` one
 */
export function confusesCommands(isConfused: (applied: Command, own: Command) => boolean): ChangeParts {
  class ConfusesCommands extends Raft {
    readonly #own = new Map<LogIndex, Command>();

    override step(input: Input, nowMs?: number): void {
      super.step(input, nowMs);
      if (input.kind === 'propose') this.#own.set(this.status.lastLogIndex, decodeCommand(input.command));
    }

    override takeEffects(): Effects {
      const effects = super.takeEffects();
      return { ...effects, apply: effects.apply.map((entry) => this.#relabelled(entry)) };
    }

    #relabelled(entry: Entry): Entry {
      const own = this.#own.get(entry.index);
      if (own === undefined || entry.payload.kind !== 'command') return entry;
      const applied = decodeCommand(entry.payload.command);
      if (!isConfused(applied, own)) return entry;
      const command = encodeCommand({ ...applied, incarnation: own.incarnation, request: own.request });
      return { ...entry, payload: { kind: 'command', command } };
    }
  }
  return withCore(ConfusesCommands);
}

/** Makes a node grant every vote while it is a follower, as if it had forgotten its vote for itself. */
export function forgettingOwnVote(parts: ChangeParts | undefined): ChangeParts {
  return (reference) => {
    const { createRaft = reference.createRaft, ...others } = parts?.(reference) ?? {};
    return {
      ...others,
      createRaft(options) {
        const raft = createRaft(options);
        const takeEffects = raft.takeEffects.bind(raft);
        raft.takeEffects = () =>
          withMessages(takeEffects(), ({ to, message }) => {
            const isFree = message.kind === 'vote' && raft.status.role === 'follower';
            return { to, message: isFree ? { ...message, granted: true } : message };
          });
        return raft;
      },
    };
  };
}

export const courseBugs = {
  'cuts-at-every-append': { parts: withCore(CutsAtEveryAppend) },
  'keeps-other-history': { parts: withCore(KeepsOtherHistory) },
  'keeps-match-until-response': { parts: withCore(KeepsMatchUntilResponse) },
  'acknowledges-its-end-for-entries': {
    parts: rewriteOutgoing(({ to, message }, { status }) => ({
      to,
      message: message.kind === 'append-ack' ? { ...message, matched: status.lastLogIndex } : message,
    })),
  },
  /** Compares only the part of a command that names the process which created it. */
  'recognizes-commands-by-node': {
    parts: confusesCommands((applied, own) => applied.incarnation === own.incarnation),
  },
} satisfies Mutations;

/** A follower that rejects every append that would replace one of its entries. */
export const rejectsConflicts: ChangeParts = rewriteIncoming((message, { status }) =>
  message.kind === 'append' && message.entries.length > 0 && message.previous.index < status.lastLogIndex
    ? { ...message, previous: { ...message.previous, term: message.term + 1 } }
    : message,
);
