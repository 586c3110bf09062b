/**
 * Mutants that replicate correctly, but later lose or corrupt old data. Most transfer a publicly reported bug to
 * this node. Sizes are scaled to a store of some hundreds of keys and a few hundred kB.
 */
import type { Entry } from '../core/entry.ts';
import { crc32c } from '../encoding/crc32c.ts';
import { decodeCommand, encodeCommand } from '../registers/command.ts';
import { Registers, type AppliedCommand } from '../registers/registers.ts';
import { rewriteEffects } from './interceptors.ts';
import type { ChangeParts, Mutations } from './mutant.ts';
import {
  countWithin,
  rewriteValues,
  valuesIn,
  type ChangeValues,
  type StoredValue,
} from './snapshot-values.ts';

/** microsoft/garnet#1756: a key is loaded on its first use, and a checkpoint has only the loaded keys. */
class LazyRegisters extends Registers {
  #unloaded = new Set<string>();
  #restoredIndex = 0;

  override restore(bytes: Uint8Array): void {
    super.restore(bytes);
    this.#restoredIndex = this.appliedIndex;
    this.#unloaded = new Set(valuesIn(bytes).map(({ key }) => key));
  }

  override read(key: string): string | null {
    // The simulator's monitor reads every key right after a restore, which must not load them.
    if (this.appliedIndex > this.#restoredIndex) this.#unloaded.delete(key);
    return super.read(key);
  }

  override apply(entry: Entry): AppliedCommand | null {
    const applied = super.apply(entry);
    if (applied !== null) this.#unloaded.delete(applied.command.operation.key);
    return applied;
  }

  override snapshot(): Uint8Array {
    if (this.#unloaded.size === 0) return super.snapshot();
    const bytes = rewriteValues(super.snapshot(), (values) =>
      values.filter(({ key }) => !this.#unloaded.has(key)),
    );
    // The previous snapshot is deleted, and with it the only copy of the other keys.
    super.restore(bytes);
    this.#unloaded.clear();
    return bytes;
  }
}

const plausibleLengthMax = 4_096;

/** pmcfadin/cqlite#2436: the file is intact, but its reader omits a row above 1 MB as implausible. */
class DistrustfulRegisters extends Registers {
  override restore(bytes: Uint8Array): void {
    super.restore(
      rewriteValues(bytes, (values) => values.filter(({ value }) => value.length <= plausibleLengthMax)),
    );
  }
}

/**
 * rqlite/rqlite#1905: snapshots are incremental. The increment of one that directly follows a membership change
 * is consumed but not saved, so later snapshots lack it too.
 */
class IncrementalRegisters extends Registers {
  #saved = new Map<string, StoredValue>();
  readonly #changed = new Set<string>();
  #followsConfiguration = false;

  override restore(bytes: Uint8Array): void {
    super.restore(bytes);
    this.#saved = new Map(valuesIn(bytes).map((stored) => [stored.key, stored]));
    this.#changed.clear();
    this.#followsConfiguration = false;
  }

  override apply(entry: Entry): AppliedCommand | null {
    const applied = super.apply(entry);
    if (applied !== null) this.#changed.add(applied.command.operation.key);
    this.#followsConfiguration = entry.payload.kind === 'configuration';
    return applied;
  }

  override snapshot(): Uint8Array {
    if (this.#followsConfiguration) this.#changed.clear();
    return rewriteValues(super.snapshot(), (values) => {
      for (const stored of values) if (this.#changed.delete(stored.key)) this.#saved.set(stored.key, stored);
      return [...this.#saved.values()];
    });
  }
}

/** A prime, because the low bits of a CRC collide far less often than random ones for similar keys. */
const slots = 16_381;
const utf8 = new TextEncoder();

/** A slot maps to itself, because a compare-and-set reads the key that `apply` has already replaced. */
const slotOf = (key: string): string =>
  key.startsWith('\0') ? key : `\0${crc32c(utf8.encode(key)) % slots}`;

/** scalaris-team/scalaris#53: a value is stored under the hash of its key, there an MD5, without the key. */
class HashedRegisters extends Registers {
  override read(key: string): string | null {
    return super.read(slotOf(key));
  }

  override apply(entry: Entry): AppliedCommand | null {
    if (entry.payload.kind !== 'command') return super.apply(entry);
    const command = decodeCommand(entry.payload.command);
    const operation = { ...command.operation, key: slotOf(command.operation.key) };
    const applied = super.apply({
      ...entry,
      payload: { kind: 'command', command: encodeCommand({ ...command, operation }) },
    });
    return applied && { ...applied, command };
  }
}

const segmentEntries = 64;

/** surrealdb/surrealkv#264: recovery replays the newest log segment, instead of all since the last flush. */
const replaysOneSegment: ChangeParts = ({ createRaft }) => {
  let lastSkipped = 0;
  let flushed: readonly StoredValue[] = [];
  class PartlyReplayed extends Registers {
    override apply(entry: Entry): AppliedCommand | null {
      const applied = super.apply(entry);
      // The older segments are undone instead of skipped, so that the applied index and hash stay correct.
      if (entry.index === lastSkipped) this.restore(rewriteValues(this.snapshot(), () => flushed));
      return applied;
    }
  }
  return {
    createRaft(options) {
      const { hardState, snapshot } = options.recovered;
      lastSkipped = Math.floor((hardState.commit - 1) / segmentEntries) * segmentEntries;
      flushed = snapshot === null ? [] : valuesIn(snapshot.data);
      return createRaft(options);
    },
    createRegisters: () => new PartlyReplayed(),
  };
};

const batchKeys = 250;

/** TIBCOSoftware/snappydata#1292: fetching a peer's next 1,000 keys frees the last value of the previous batch. */
const withoutBatchEnds: ChangeValues = (values) =>
  values.filter((_, at) => (at + 1) % batchKeys !== 0 || at === values.length - 1);

const chunkBytes = 2 ** 17;

/**
 * RedisBloom/RedisBloom#1014: only the first chunk of a restored filter reaches a replica, which then has the
 * correct counts and blank contents. Here the chunks are those of a snapshot.
 */
const blankAfterFirstChunk: ChangeValues = (values) => {
  const intact = countWithin(values, chunkBytes);
  return values.map(({ key, value }, at) => ({
    key,
    value: at < intact ? value : '\0'.repeat(value.length),
  }));
};

/** Changes the snapshots that the node receives from a leader, but not its own. */
const installs = (change: ChangeValues): ChangeParts =>
  rewriteEffects((effects) => {
    const { install } = effects;
    return install === null
      ? effects
      : { ...effects, install: { ...install, data: rewriteValues(install.data, change) } };
  });

/** Changes the snapshots that the node takes. */
const saves = (change: ChangeValues): ChangeParts => {
  class LossyRegisters extends Registers {
    override snapshot(): Uint8Array {
      return rewriteValues(super.snapshot(), change);
    }
  }
  return () => ({ createRegisters: () => new LossyRegisters() });
};

const compactedBytesMax = 192 * 1_024;

/** vmware/splinterdb#454: a compaction discards what exceeds its maximum output, there with 20 million keys. */
const withinCompaction: ChangeValues = (values) => {
  const sorted = values.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  return sorted.slice(0, countWithin(sorted, compactedBytesMax));
};

const coldAfterSnapshots = 4;

/** A key that several snapshots found unchanged counts as cold, and later snapshots reuse its saved value. */
class TieredRegisters extends Registers {
  readonly #saved = new Map<string, { readonly value: string; readonly snapshots: number }>();

  override restore(bytes: Uint8Array): void {
    super.restore(bytes);
    this.#saved.clear();
  }

  override snapshot(): Uint8Array {
    return rewriteValues(super.snapshot(), (values) =>
      values.map(({ key, value }) => {
        const saved = this.#saved.get(key);
        if (saved !== undefined && saved.snapshots >= coldAfterSnapshots) return { key, value: saved.value };
        this.#saved.set(key, { value, snapshots: saved?.value === value ? saved.snapshots + 1 : 1 });
        return { key, value };
      }),
    );
  }
}

const cachedKeysMax = 1_000;

/** Serves only the keys that were written last, although its snapshots are complete. */
class EvictingRegisters extends Registers {
  #cached = new Set<string>();

  override restore(bytes: Uint8Array): void {
    super.restore(bytes);
    this.#cached = new Set(valuesIn(bytes).map(({ key }) => key));
  }

  override read(key: string): string | null {
    return this.#cached.has(key) ? super.read(key) : null;
  }

  override apply(entry: Entry): AppliedCommand | null {
    const applied = super.apply(entry);
    if (applied === null) return null;
    const { key } = applied.command.operation;
    this.#cached.delete(key);
    this.#cached.add(key);
    for (const oldest of this.#cached) {
      if (this.#cached.size <= cachedKeysMax) break;
      this.#cached.delete(oldest);
    }
    return applied;
  }
}

/** Values in the recovered log lose the white space around them, as with a parser of lines. */
const trimsAtRecovery: ChangeParts = ({ createRaft }) => {
  let lastRecovered = 0;
  class TrimmingRegisters extends Registers {
    override apply(entry: Entry): AppliedCommand | null {
      const applied = super.apply(entry);
      if (applied === null || entry.index > lastRecovered) return applied;
      const { key } = applied.command.operation;
      const value = this.read(key)?.trim();
      // The state is changed instead of the entry, so that the applied hash stays correct.
      if (value !== undefined && value !== this.read(key))
        this.restore(rewriteValues(this.snapshot(), (values) => [...values, { key, value }]));
      return applied;
    }
  }
  return {
    createRaft(options) {
      lastRecovered = options.recovered.entries.at(-1)?.index ?? 0;
      return createRaft(options);
    },
    createRegisters: () => new TrimmingRegisters(),
  };
};

export const retention: Mutations = {
  'restores-lazily': { parts: () => ({ createRegisters: () => new LazyRegisters() }) },
  'overflows-compaction': { parts: saves(withinCompaction) },
  'distrusts-records': { parts: () => ({ createRegisters: () => new DistrustfulRegisters() }) },
  'drops-an-increment': { parts: () => ({ createRegisters: () => new IncrementalRegisters() }) },
  'confuses-keys': { parts: () => ({ createRegisters: () => new HashedRegisters() }) },
  'replays-in-part': { parts: replaysOneSegment },
  'frees-batches-early': { parts: installs(withoutBatchEnds) },
  'installs-blanks': { parts: installs(blankAfterFirstChunk) },
  'omits-empty-values': { parts: saves((values) => values.filter(({ value }) => value !== '')) },
  'saves-only-ascii': {
    parts: saves((values) =>
      values.map(({ key, value }) => ({ key, value: value.replaceAll(/[\u0080-\uffff]/g, '?') })),
    ),
  },
  'lowercases-keys': {
    parts: saves((values) => values.map(({ key, value }) => ({ key: key.toLowerCase(), value }))),
  },
  'trims-logged-values': { parts: trimsAtRecovery },
  'freezes-cold-keys': { parts: () => ({ createRegisters: () => new TieredRegisters() }) },
  'evicts-old-keys': { parts: () => ({ createRegisters: () => new EvictingRegisters() }) },
};
