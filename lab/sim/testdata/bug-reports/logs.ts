/** Wrong nodes after public bug reports: they mistake the log, or what clients and candidates did before. */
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
import { hears, withCore } from '@raft-lab/node/mutants/wrong-core.ts';
import { OpenRaft } from './open-raft.ts';

/** A core that may cut its log where it should not. */
class Cutting extends OpenRaft {
  /** Forgets the entries from `from` on, none of which is committed. */
  protected cut(from: LogIndex): void {
    const { log, durability, role } = this.state;
    if (from > log.lastIndex) return;
    log.truncate(from);
    durability.truncated(from);
    if (role.kind === 'follower') role.verified = Math.min(role.verified, from - 1);
  }
}

/** Follows rules that depend on all that the node knows. */
const knowing =
  (rulesOf: (state: () => State) => Partial<Rules>): ChangeParts =>
  () => ({
    createRaft: (options) => {
      const raft: OpenRaft = new OpenRaft({
        ...options,
        rules: { ...options.rules, ...rulesOf(() => raft.state) },
      });
      return raft;
    },
  });

const messageOf = (input: Input): Message | null => (input.kind === 'message' ? input.message : null);

class RenewsPatience extends OpenRaft {
  override takeEffects(): Effects {
    const effects = super.takeEffects();
    const said: readonly Outgoing[] = [...effects.send, ...(effects.append?.then ?? [])];
    const granted = said.some(({ message }) => message.kind === 'vote' && message.pre && message.granted);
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

/** Stands for the answer of a request that was made before the client's latest one. */
const unknownAnswer = '\0unknown';

class SetsNumberBack extends Registers {
  override apply(entry: Entry): AppliedCommand | null {
    const applied = super.apply(entry);
    if (applied?.command.session == null) return applied;
    const { command, answer } = applied;
    if (answer.kind === 'superseded') this.#setBack(applied.command.session);
    const isUnknown = answer.kind === 'not-swapped' && answer.value === unknownAnswer;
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
    sessions.remember(session, { kind: 'not-swapped', value: unknownAnswer });
    sessions.write(writer);
    this.restore(writer.finish());
  }
}

export const logs: Mutations = {
  /**
   * Granting a pre-vote sets the election timer anew, as if a leader had been heard (hashicorp/raft#609). It
   * shows when a node that cannot win asks again and again: those that it asks do not campaign.
   */
  'waits-anew-after-a-pre-vote': { parts: withCore(RenewsPatience) },
  /**
   * A voter whose log is compacted as a whole takes 0 for the term of its last entry (eBay/NuRaft#668). It
   * shows when it was started again right after a snapshot, or has just installed one, and a node asks that
   * lacks committed entries: it gets the vote.
   */
  'votes-as-if-a-snapshot-had-no-term': {
    parts: knowing((state) => ({
      isUpToDate: (candidate, voter) => {
        const { log } = state();
        const isCompacted = log.lastIndex === log.base.index;
        return raftRules.isUpToDate(candidate, isCompacted ? { ...voter, term: 0 } : voter);
      },
    })),
  },
  /**
   * A pre-vote is granted whenever no leader is heard, also to a node whose log lacks entries
   * (ClickHouse/NuRaft#134). It shows when a node that is behind times out first: it raises the term, again and
   * again, and cannot win.
   */
  'grants-pre-votes-to-any-log': {
    parts: hears((message) =>
      message.kind === 'vote-request' && message.pre
        ? { ...message, last: { ...message.last, term: Number.MAX_SAFE_INTEGER } }
        : message,
    ),
  },
  /**
   * A follower that finds a conflict with the leader's log cuts its own down to its commit index, not to the
   * conflict (vesoft-inc/nebula#2483). It shows when entries before the conflict are committed, and the
   * follower does not know it yet: it loses its copy of them.
   */
  'cuts-more-than-the-conflict': { parts: withCore(CutsToCommit) },
  /**
   * A follower that installs a snapshot cuts the entries after it too, although its log goes on from there
   * (camunda/camunda#6092). It shows when the snapshot describes the beginning of its log: entries that it
   * has acknowledged are gone.
   */
  'cuts-its-log-at-a-snapshot': {
    rules: { isNews: (base, commit) => base.index > commit },
    parts: withCore(CutsAtSnapshot),
  },
  /**
   * A late request sets its client's request number back (atomix/atomix#1044). It shows when an old request
   * arrives after a newer one, and the newer one is then repeated: it takes effect twice.
   */
  'sets-request-numbers-back': { parts: () => ({ createRegisters: () => new SetsNumberBack() }) },
};
