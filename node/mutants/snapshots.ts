/** Mutants that create incomplete snapshots, or install snapshots that they should reject (Raft §7). */
import { votersOnly } from '../core/configuration.ts';
import type { Effects, Input } from '../core/effects.ts';
import type { Snapshot } from '../core/entry.ts';
import type { SnapshotChunk } from '../core/messages.ts';
import { Raft } from '../core/raft.ts';
import { ByteWriter } from '../encoding/bytes.ts';
import { Registers } from '../registers/registers.ts';
import type { ChangeParts, Mutations } from './mutant.ts';
import { rewriteOutgoing, withCore } from './interceptors.ts';

/** Ignores chunk offsets, and treats every chunk as the next one. */
class ChunksInAnyOrder extends Raft {
  /** The snapshot's index and the number of bytes stored, as last acknowledged to the leader. */
  #index = 0;
  #stored = 0;

  override step(input: Input, nowMs?: number): void {
    if (input.kind !== 'message' || input.message.kind !== 'snapshot-chunk') {
      super.step(input, nowMs);
      return;
    }
    const { message } = input;
    const offset = message.base.index === this.#index ? this.#stored : 0;
    super.step({ ...input, message: { ...message, offset } }, nowMs);
  }

  override takeEffects(): Effects {
    const effects = super.takeEffects();
    for (const { message } of effects.send) {
      if (message.kind === 'snapshot-ack') [this.#index, this.#stored] = [message.index, message.stored];
    }
    return effects;
  }
}

/** Stores only the new voters of a joint configuration in its snapshots. */
class WithoutConfiguration extends Raft {
  override get snapshotPoint(): Omit<Snapshot, 'data'> {
    const { base, configuration } = super.snapshotPoint;
    return { base, configuration: { ...votersOnly(configuration.voters), index: configuration.index } };
  }
}

class RegistersLeftOut extends Registers {
  override snapshot(): Uint8Array {
    const [hash, registers, sessions] = [0, 0, 0];
    const writer = new ByteWriter(32);
    writer.u48(this.appliedIndex);
    writer.u32(hash);
    writer.u32(registers);
    writer.u32(sessions);
    return writer.finish();
  }
}

const sendsChunks = (change: (chunk: SnapshotChunk) => SnapshotChunk): ChangeParts =>
  rewriteOutgoing(({ to, message }) => ({
    to,
    message: message.kind === 'snapshot-chunk' ? change(message) : message,
  }));

export const snapshots: Mutations = {
  'installs-old-snapshots': { rules: { isNews: () => true } },
  'installs-snapshots-of-others': { rules: { isFor: () => true } },
  'takes-chunks-in-any-order': { parts: withCore(ChunksInAnyOrder) },
  'snapshots-without-configuration': { parts: withCore(WithoutConfiguration) },
  'empty-snapshots': { parts: () => ({ createRegisters: () => new RegistersLeftOut() }) },
  'snapshot-cut-short': {
    parts: sendsChunks((chunk) => (chunk.isLast ? { ...chunk, data: chunk.data.slice(0, -1) } : chunk)),
  },
  'snapshot-with-wrong-term': {
    parts: sendsChunks((chunk) => ({ ...chunk, base: { ...chunk.base, term: chunk.term } })),
  },
};
