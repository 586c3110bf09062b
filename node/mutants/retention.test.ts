/** Shows which keys each mutant loses, and that the reference node keeps them in the same situation. */
import { expect, test } from '@jest/globals';
import { votersOnly } from '../core/configuration.ts';
import type { Entry, Payload, Snapshot } from '../core/entry.ts';
import { encodeCommand } from '../registers/command.ts';
import { referenceComposition, type Composition } from '../runtime/composition.ts';
import type { Core, StateMachine } from '../runtime/driver.ts';
import { compose } from './mutant.ts';
import { retention } from './retention.ts';

const configuration = votersOnly(['n1', 'n2']);
const keyOf = (number: number): string => `key-${String(number).padStart(3, '0')}`;
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, at) => from + at);

/** A node's core and registers. It numbers the keys from 0, in the order of their first writes. */
class Store {
  readonly #parts: Composition;
  readonly #written = new Map<string, string>();
  #registers: StateMachine;
  #snapshot: Snapshot | null = null;
  #entries: Entry[] = [];

  constructor(parts: Composition) {
    this.#parts = parts;
    this.#registers = parts.createRegisters();
  }

  commit(payload: Payload): this {
    const entry = { index: this.#registers.appliedIndex + 1, term: 1, payload };
    this.#entries.push(entry);
    this.#registers.apply(entry);
    return this;
  }

  write(keys: number, length = 10): this {
    for (const number of range(this.#written.size, this.#written.size + keys))
      this.put(keyOf(number), String(number).padEnd(length, '.'));
    return this;
  }

  put(key: string, value: string): this {
    this.#written.set(key, value);
    const operation = { kind: 'write', key, value } as const;
    const request = this.#registers.appliedIndex;
    return this.commit({
      kind: 'command',
      command: encodeCommand({ incarnation: 1, request, session: null, operation }),
    });
  }

  read(key: number): this {
    this.#registers.read(keyOf(key));
    return this;
  }

  compact(): this {
    this.#snapshot = this.#takeSnapshot();
    this.#entries = [];
    return this;
  }

  restart(): this {
    return this.#load(this.#start(this.#snapshot, this.#entries));
  }

  /** Continues as an empty node that installs this node's snapshot. */
  transfer(): this {
    const raft = this.#start(null, []);
    const message = {
      kind: 'snapshot-chunk',
      term: 1,
      offset: 0,
      isLast: true,
      ...this.#takeSnapshot(),
    } as const;
    raft.step({ kind: 'message', from: 'n2', message });
    const { install } = raft.takeEffects();
    if (install !== null) raft.step({ kind: 'snapshot-stored', snapshot: install });
    return this.#load(raft);
  }

  /** The keys that no longer have their value. */
  get lost(): number[] {
    return [...this.#written].flatMap(([key, value], at) => (this.#registers.read(key) === value ? [] : at));
  }

  #takeSnapshot(): Snapshot {
    return {
      base: { index: this.#registers.appliedIndex, term: 1 },
      configuration,
      data: this.#registers.snapshot(),
    };
  }

  #start(snapshot: Snapshot | null, entries: readonly Entry[]): Core {
    const base = snapshot?.base ?? { index: 0, term: 0 };
    const hardState = { term: 1, votedFor: null, commit: base.index + entries.length };
    return this.#parts.createRaft({
      id: 'n1',
      incarnation: 1,
      timing: { heartbeatTicks: 1, electionTicksMin: 10, electionTicksMax: 20, catchUpTicks: 100 },
      recovered: { hardState, base, entries, configuration, snapshot },
      keptEntries: 0,
      rules: this.#parts.rules,
      random: () => 0,
    });
  }

  #load(raft: Core): this {
    const { appliedHash } = this.#registers;
    const { restore, apply } = raft.takeEffects();
    this.#registers = this.#parts.createRegisters();
    if (restore !== null) this.#registers.restore(restore.data);
    for (const entry of apply) this.#registers.apply(entry);
    // Only reading the keys may reveal the loss, not the node's status.
    expect(this.#registers.appliedHash).toBe(appliedHash);
    return this;
  }
}

const cases: [name: string, act: (store: Store) => Store, lost: number[]][] = [
  ['restores-lazily', (store) => store.write(3).compact().restart().write(1).read(1).compact(), [0, 2]],
  ['overflows-compaction', (store) => store.write(200, 1_000).compact().restart(), range(193, 200)],
  ['distrusts-records', (store) => store.write(1, 4_096).write(1, 4_097).write(1).compact().restart(), [1]],
  [
    'drops-an-increment',
    (store) =>
      store
        .write(2)
        .compact()
        .write(2)
        .commit({ kind: 'configuration', configuration })
        .compact()
        .write(2)
        .transfer(),
    [2, 3],
  ],
  // Keys 58 and 243 have the same hash.
  ['confuses-keys', (store) => store.write(244), [58]],
  ['replays-in-part', (store) => store.write(60).compact().write(10).restart(), range(60, 64)],
  ['frees-batches-early', (store) => store.write(600).transfer(), [249, 499]],
  ['installs-blanks', (store) => store.write(140, 1_000).transfer(), range(129, 140)],
  ['omits-empty-values', (store) => store.write(1).put('a', '').compact().put('b', '').restart(), [1]],
  ['saves-only-ascii', (store) => store.write(1).put('a', 'ö').transfer(), [1]],
  ['lowercases-keys', (store) => store.write(1).put('a', 'one').put('A', 'two').transfer(), [1, 2]],
  ['trims-logged-values', (store) => store.put('a', ' a').compact().put('b', ' b').restart(), [1]],
  [
    'freezes-cold-keys',
    (store) => store.write(2).compact().compact().compact().compact().put(keyOf(1), 'new').transfer(),
    [1],
  ],
  ['evicts-old-keys', (store) => store.write(1_002), [0, 1]],
];

const storeOf = (name: string): Store =>
  new Store(compose({ name, ...retention[name] }, referenceComposition));

test('every mutant has a case', () => {
  expect(cases.map(([name]) => name)).toEqual(Object.keys(retention));
});

test.each(cases)('%s loses keys that the reference node keeps', (name, act, lost) => {
  expect(act(storeOf(name)).lost).toEqual(lost);
  expect(act(new Store(referenceComposition)).lost).toEqual([]);
});

test.each(Object.keys(retention))('%s keeps a few short values', (name) => {
  expect(storeOf(name).write(5).compact().write(5).restart().lost).toEqual([]);
  expect(storeOf(name).write(5).transfer().lost).toEqual([]);
});
