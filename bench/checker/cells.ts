/**
 * Defines the histories of the checker benchmark. A cell is one benchmark case, such as 1,000 operations by 5
 * clients. A family is a group of related cells. After changing a cell, regenerate the results with `make
 * bench-checker`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Operation } from 'porcupine-ts';
import { seededDraw } from '../../checker/testing/draw.ts';
import { histories, type Shape } from './histories.ts';
import { operationOf } from './history-file.ts';
import type { ObjectName } from './objects.ts';
import { porcupineCells } from './porcupine-data.ts';

/** The checkers to compare with. `etcd` is Porcupine with the model from etcd's robustness tests. */
export type Peer = 'porcupine' | 'etcd';

export interface Cell extends Pick<Shape, 'clients' | 'infoPercent'> {
  readonly object: ObjectName;
  /** A label that distinguishes this cell in the results from others of the same size. */
  readonly detail: string | undefined;
  /**
   * Whether the history comes from a file. Such a history is measured only once, instead of once per seed.
   */
  readonly isRecorded?: boolean;
  /** Generates the history deterministically from the seed. `scale` multiplies its length. */
  readonly history: (seed: number, scale: number) => readonly Operation[];
}

interface Family {
  /** Describes what varies between the family's cells. */
  readonly title: string;
  readonly cells: () => readonly Cell[];
  /** The checker to compare with. Default: Porcupine. */
  readonly peer?: Peer;
  /**
   * The other checker's time limit for one history, in seconds. With the default of 10, the whole benchmark
   * takes half an hour.
   *
   * A limit of 60 seconds helps only for histories that are split over many keys. It does not help with 20
   * clients, where the other checker is still undecided, or with long histories, where memory runs out first.
   */
  readonly peerSeconds?: number;
}

interface CellShape extends Shape {
  /** The kind of history. Default: `register`. */
  readonly of?: keyof typeof histories;
}

/**
 * A `CellShape` in which a field can be a list of values. The grid expands to one cell for each combination
 * of those values, like nested loops with the first list outermost.
 */
type Grid = { readonly [Field in keyof CellShape]: CellShape[Field] | readonly CellShape[Field][] };

const growing = [1_000, 4_000, 16_000, 64_000, 256_000, 1_000_000];
const withAndWithoutFault = [undefined, 50];
const distinct = ['queue', 'stack', 'distinctSet', 'priorityQueue'] as const;
const faults = ['stale read', 'lost writes', 'phantom'] as const;
const storeClients = { etcd: 60, consul: 36, 'hashicorp-raft': 52, 'etcd-raft': 52, 'own-api': 40 };

export const families: Readonly<Record<string, Family>> = {
  A: generatedFamily('growth, 5 clients', [{ operations: growing, clients: 5 }]),
  B: generatedFamily('clients', [{ operations: 4_000, clients: [5, 10, 20, 30, 50, 100] }]),
  C: generatedFamily('unknown outcomes', [{ operations: 1_000, clients: 5, infoPercent: [1, 2, 5, 10] }]),
  D: generatedFamily(
    'one late fault',
    [{ operations: 16_000, clients: 5, fault: faults, wrongAtPercent: [10, 50, 90] }],
    ({ fault, wrongAtPercent }) => `${fault} at ${wrongAtPercent} %`,
  ),
  E: generatedFamily('reads and writes only, 10 clients', [
    { operations: growing, clients: 10, casPercent: 0 },
  ]),
  F: generatedFamily('few values', [{ operations: [1_000, 4_000, 16_000], clients: 5, values: 5 }]),
  G: generatedFamily('few values and unknown outcomes', [
    { operations: [500, 2_000], clients: 5, values: 5, infoPercent: [10, 20] },
  ]),
  H: generatedFamily(
    'mostly compare-and-set, with and without the seen value',
    [{ operations: 4_000, clients: 5, readPercent: 10, casPercent: 90, hidesSeen: [false, true] }],
    ({ hidesSeen }) => (hidesSeen === true ? 'without the seen value' : 'with the seen value'),
  ),
  I: generatedFamily(
    'adversarial: many writes open at once',
    [8, 12, 16].map((clients) => ({ operations: clients * 20, clients, readPercent: 50, casPercent: 0 })),
  ),
  // With Zipf-distributed keys, a tenth of the operations are on the first key. With a million operations in
  // total, that key's history is too long for Porcupine to decide.
  J: {
    ...generatedFamily('many keys', [{ operations: [100_000, 1_000_000], clients: 10, keys: 10_000 }]),
    peerSeconds: 60,
  },
  K: {
    title: 'recorded lab runs',
    cells: () => ['reference', 'stale-reads', 'early-ack'].map((run) => recordedCell(`${run}.jsonl`, 15)),
  },
  L: generatedFamily('queue, mutex, set, list', [
    { of: 'queue', operations: 300, clients: 4 },
    { of: 'queue', operations: 1_000, clients: 3 },
    { of: ['mutex', 'set'], operations: 2_000, clients: 5 },
    { of: 'set', operations: 500, clients: 5, infoPercent: 5 },
    { of: 'list', operations: 200, clients: 4 },
    { of: 'list', operations: 500, clients: 3 },
  ]),
  M: { title: 'Porcupine’s own test data', cells: porcupineCells },
  N: generatedFamily('appends to strings on 10 keys', [
    { of: 'text', operations: 2_000, clients: [10, 50], wrongAtPercent: [undefined, 5, 50, 95] },
  ]),
  O: generatedFamily(
    'many repeated values and many clients',
    [
      {
        operations: 1_000,
        values: [50, 100, 200],
        clients: [10, 20, 30],
        wrongAtPercent: withAndWithoutFault,
      },
    ],
    ({ values, wrongAtPercent: at }) =>
      `${values} values${at === undefined ? '' : `, a stale read at ${at} %`}`,
  ),
  P: generatedFamily('queues and stacks with unknown outcomes', [
    {
      of: ['queue', 'stack'],
      operations: 500,
      clients: 4,
      infoPercent: [0, 1, 5],
      wrongAtPercent: withAndWithoutFault,
    },
  ]),
  Q: generatedFamily('transactions on registers that cannot be partitioned', [
    { of: 'transaction', operations: 1_000, clients: [5, 10], wrongAtPercent: withAndWithoutFault },
  ]),
  R: {
    ...generatedFamily('two operations on each key', [
      { of: ['shortRegister', 'shortText'], operations: 100_000, clients: 10 },
    ]),
    peerSeconds: 60,
  },
  S: generatedFamily('a user-defined stack without hints', [
    { of: 'ownStack', operations: 300, clients: 4 },
    { of: 'ownStack', operations: 1_000, clients: [3, 5] },
    { of: 'ownStack', operations: 500, clients: 4, infoPercent: 2 },
    { of: 'ownStack', operations: 500, clients: 4, wrongAtPercent: 50 },
  ]),
  T: generatedFamily('growth of objects whose values are all different', [
    { of: distinct, operations: [10_000, 30_000, 100_000], clients: 5 },
  ]),
  U: {
    ...generatedFamily(
      'etcd, 12 clients, compared with etcd’s own model',
      [
        { of: 'etcd', operations: 300, clients: 12, infoPercent: [0, 5] },
        { of: 'etcd', operations: 10_000, clients: 12, infoPercent: 5, wrongAtPercent: [undefined, 90] },
      ],
      ({ wrongAtPercent: at }) => (at === undefined ? 'right' : `a key missing at ${at} %`),
    ),
    peer: 'etcd',
  },
  // `recorded/README.md` says how each store was run.
  X: {
    title: 'one key of a real store, with timeouts',
    cells: () =>
      Object.entries(storeClients).map(([store, clients]) => recordedCell(`${store}.jsonl.gz`, clients)),
  },
};

function generatedFamily(title: string, grids: readonly Grid[], detailOf = describeObject): Family {
  return {
    title,
    cells: () => grids.flatMap(combinations).map((each) => generatedCell(each, detailOf(each))),
  };
}

function describeObject({ of, wrongAtPercent: at }: CellShape): string | undefined {
  return of && `${histories[of][0]}${at === undefined ? '' : `, wrong at ${at} %`}`;
}

function combinations(grid: Grid): readonly CellShape[] {
  const [field, list] = Object.entries(grid).find(([, values]) => Array.isArray(values)) ?? [];
  if (field === undefined) return [grid as CellShape];
  return (list as readonly unknown[]).flatMap((value) => combinations({ ...grid, [field]: value }));
}

/** The minimum number of operations in a history, however small `--scale` is. */
const fewestOperations = 50;

function generatedCell({ of = 'register', ...shape }: CellShape, detail: string | undefined): Cell {
  const [object, historyOf] = histories[of];
  const history = (seed: number, scale: number) => {
    const operations = Math.max(fewestOperations, Math.round(shape.operations * scale));
    const keys = shape.keys !== undefined && { keys: Math.round(shape.keys * scale) };
    return historyOf(seededDraw(seed), { ...shape, operations, ...keys });
  };
  return { ...shape, object, detail, history };
}

function recordedCell(file: string, clients: number): Cell {
  const bytes = readFileSync(join(import.meta.dirname, 'recorded', file));
  const text = (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
  const history = text.trim().split('\n').map(operationOf);
  const unknown = history.filter(({ outcome }) => outcome === 'info');
  const infoPercent = Math.round((100 * unknown.length) / history.length);
  const [detail] = file.split('.');
  return { object: 'register', clients, infoPercent, detail, isRecorded: true, history: () => history };
}
