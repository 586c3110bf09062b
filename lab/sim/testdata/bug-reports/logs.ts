/** Mutants based on public bug reports about log truncation, pre-votes and client sessions. */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import type { Append, Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import { resetElectionTimer } from '@raft-lab/node/core/roles.ts';
import type { Rules } from '@raft-lab/node/core/rules.ts';
import { raftRules } from '@raft-lab/node/core/rules.ts';
import type { State } from '@raft-lab/node/core/state.ts';
import { ByteReader, ByteWriter } from '@raft-lab/node/encoding/bytes.ts';
import type { SessionKey } from '@raft-lab/node/registers/command.ts';
import type { AppliedCommand } from '@raft-lab/node/registers/registers.ts';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import { Sessions } from '@raft-lab/node/registers/sessions.ts';
import type { ChangeParts, Mutations } from '@raft-lab/node/mutants/mutant.ts';
import { rewriteIncoming, withCore } from '@raft-lab/node/mutants/interceptors.ts';
import { ExtensibleRaft } from './extensible-raft.ts';

/** Base class for mutants that truncate their log incorrectly. */
export class Cutting extends ExtensibleRaft {
  /** Truncates the log from index `from`. The removed entries must be uncommitted. */
  protected cut(from: LogIndex): void {
    const { log, durability, role } = this.state;
    if (from > log.lastIndex) return;
    log.truncate(from);
    durability.truncated(from);
    if (role.kind === 'follower') role.verified = Math.min(role.verified, from - 1);
  }
}

/**
 * Replaces some rules of the Raft core. Unlike ordinary rules, the replacements can read the core's internal
 * state.
 */
const withStatefulRules =
  (rulesOf: (state: () => State) => Partial<Rules>): ChangeParts =>
  () => ({
    createRaft: (options) => {
      const raft: ExtensibleRaft = new ExtensibleRaft({
        ...options,
        rules: { ...options.rules, ...rulesOf(() => raft.state) },
      });
      return raft;
    },
  });

const messageOf = (input: Input): Message | null => (input.kind === 'message' ? input.message : null);

class ResetsTimerOnPreVote extends ExtensibleRaft {
  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const sent: readonly Outgoing[] = [...effects.send, ...(effects.append?.then ?? [])];
    const granted = sent.some(({ message }) => message.kind === 'vote' && message.pre && message.granted);
    if (granted && this.state.role.kind === 'follower') resetElectionTimer(this.state);
    return effects;
  }
}

class CutsToCommit extends Cutting {
  override step(input: Input, nowMs?: number): void {
    const message = messageOf(input);
    if (message?.kind === 'append') this.#prepare(message);
    super.step(input, nowMs);
  }

  #prepare({ term, previous, entries }: Append): void {
    const { state } = this;
    const { role, log, commit } = state;
    if (term < state.term || (term === state.term && role.kind === 'leader')) return;
    const isKnown = term === state.term && role.kind === 'follower';
    const kept = isKnown ? Math.max(commit, role.verified) : commit;
    const conflicts = [previous, ...entries].some(
      (sent) => sent.index > kept && (log.termAt(sent.index) ?? sent.term) !== sent.term,
    );
    if (conflicts) this.cut(kept + 1);
  }
}

class CutsAtSnapshot extends Cutting {
  override step(input: Input, nowMs?: number): void {
    super.step(input, nowMs);
    if (input.kind !== 'snapshot-stored' || this.state.snapshot !== input.snapshot) return;
    this.cut(input.snapshot.base.index + 1);
  }
}

/** A dummy result. The mutant caches it for an outdated request, whose real result is no longer known. */
const unknownResult = '\0unknown';

class SetsNumberBack extends Registers {
  override apply(entry: Entry): AppliedCommand | null {
    const applied = super.apply(entry);
    if (applied?.command.session == null) return applied;
    const { command, answer: result } = applied;
    if (result.kind === 'superseded') this.#setBack(applied.command.session);
    const isUnknown = result.kind === 'not-swapped' && result.value === unknownResult;
    return isUnknown ? { command, answer: { kind: 'superseded' } } : applied;
  }

  #setBack(session: SessionKey): void {
    const reader = new ByteReader(this.snapshot());
    const writer = new ByteWriter(65_536);
    writer.u48(reader.u48());
    writer.u32(reader.u32());
    const registers = reader.u32();
    writer.u32(registers);
    for (let texts = 2 * registers; texts > 0; texts -= 1) writer.text(reader.text());
    const sessions = Sessions.read(reader);
    sessions.remember(session, { kind: 'not-swapped', value: unknownResult });
    sessions.write(writer);
    this.restore(writer.finish());
  }
}

export const logs: Mutations = {
  /**
   * Granting a pre-vote resets the election timer, as a message from a leader would (hashicorp/raft#609). A
   * node that cannot win but keeps requesting pre-votes stops the other nodes from campaigning.
   */
  'resets-timer-on-pre-vote': { parts: withCore(ResetsTimerOnPreVote) },
  /**
   * A voter with a fully compacted log uses 0 as its last log term (eBay/NuRaft#668). Just after installing a
   * snapshot, or restarting from one, it votes for a candidate that is missing committed entries.
   */
  'votes-as-if-a-snapshot-had-no-term': {
    parts: withStatefulRules((state) => ({
      isUpToDate: (candidate, voter) => {
        const { log } = state();
        const isCompacted = log.lastIndex === log.base.index;
        return raftRules.isUpToDate(candidate, isCompacted ? { ...voter, term: 0 } : voter);
      },
    })),
  },
  /**
   * A node without a live leader grants pre-votes regardless of the candidate's log (ClickHouse/NuRaft#134).
   * A lagging node that times out first keeps raising the term, but cannot win.
   */
  'grants-pre-votes-to-any-log': {
    parts: rewriteIncoming((message) =>
      message.kind === 'vote-request' && message.pre
        ? { ...message, last: { ...message.last, term: Number.MAX_SAFE_INTEGER } }
        : message,
    ),
  },
  /**
   * On a conflict, a follower truncates its log back to its commit index instead of to the conflicting entry
   * (vesoft-inc/nebula#2483). The follower's commit index can lag behind the leader's, so the follower can
   * lose committed entries.
   */
  'cuts-more-than-the-conflict': { parts: withCore(CutsToCommit) },
  /**
   * A follower that installs a snapshot discards its whole log, even matching entries that come after the
   * snapshot (camunda/camunda#6092). The follower can thus lose entries that it has acknowledged.
   */
  'cuts-its-log-at-a-snapshot': {
    rules: { isNews: (base, commit) => base.index > commit },
    parts: withCore(CutsAtSnapshot),
  },
  /**
   * A delayed request lowers the sequence number in its client's session (atomix/atomix#1044). If an old
   * request arrives after a newer one, a retry of the newer request is no longer recognized and is applied a
   * second time.
   */
  'sets-request-numbers-back': { parts: () => ({ createRegisters: () => new SetsNumberBack() }) },
};
