/** Random executions of a few operations on one key, by a store whose bugs are known. */
import { seededRandom, type Random } from '@raft-lab/workloads';
import type { LocalReads } from '../../../formats/history/history.ts';
import type { Facts } from '../../facts/facts.ts';
import { RunBuilder } from '../../testdata/run-builder.ts';

const bugs = ['lags', 'reads-uncommitted', 'drops', 'repeats', 'corrupts', 'applies-rejected'] as const;
export type StoreBug = (typeof bugs)[number];

interface Timed {
  readonly from: number;
  readonly to: number;
}

export interface SmallUpdate extends Timed {
  readonly f: 'write' | 'cas' | 'append';
  readonly value: string;
  readonly expected: string | null;
  outcome: 'ok' | 'fail' | 'info';
  swapped: boolean;
}

export interface SmallRead extends Timed {
  readonly node: string;
  /** The read must reflect every write that had ended before this time. */
  readonly since: number;
  readonly value: string | null;
}

export interface SmallExecution {
  readonly bugs: ReadonlySet<StoreBug>;
  readonly isList: boolean;
  readonly updates: readonly SmallUpdate[];
  readonly reads: readonly SmallRead[];
  readonly facts: Facts;
}

/** The workload ends before this time, and the final reads begin. */
const restMs = 200;

export function applied(state: string | null, { f, value, expected }: SmallUpdate): string | null {
  if (f === 'append') return (state ?? '') + value;
  return f === 'write' || state === expected ? value : state;
}

export function smallExecution(seed: number): SmallExecution {
  const random = seededRandom(seed);
  const own = new Set(bugs.filter(() => random.chance(1 / 4)));
  const occurs = (bug: StoreBug): boolean => own.has(bug) && random.chance(1 / 2);
  const localReads = random.chance(1 / 4) ? undefined : random.pick<LocalReads>(['all', 'all', 'followers']);
  const isList = random.chance(1 / 3);
  // No two events have the same time, so the definition and the history agree on their order.
  const times = random
    .sample(
      Array.from({ length: 90 }, (_, at) => 2 * at + 10),
      16,
    )
    .toSorted((a, b) => a - b);
  const interval = (): Timed => {
    const [from = 0] = times.splice(random.int(0, times.length - 2), 1);
    const later = times.filter((time) => time > from).slice(0, 3);
    const [to = 0] = times.splice(times.indexOf(random.pick(later)), 1);
    return { from, to };
  };
  const updates = Array.from({ length: random.int(1, 4) }, (_, at): SmallUpdate => {
    const f = isList ? 'append' : random.pick(['write', 'write', 'cas'] as const);
    const expected = random.pick([null, 'v0;', 'v1;', 'v2;'].filter((value) => value !== `v${at};`));
    const outcome = random.pick(['ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
    return { ...interval(), f, value: `v${at};`, expected, outcome, swapped: true };
  });
  const states = commit(updates, random, occurs);
  const valueAt = (ms: number): string | null => states.findLast(({ atMs }) => atMs <= ms)?.value ?? null;
  const observed = (ms: number, to: number): string | null => {
    const pending = updates.find(
      ({ outcome, from, value }) => outcome === 'info' && from < to && valueAt(ms)?.includes(value) !== true,
    );
    if (pending !== undefined && occurs('reads-uncommitted')) return applied(valueAt(ms), pending);
    return occurs('corrupts') ? `${isList ? (valueAt(ms) ?? '') : ''}wrong;` : valueAt(ms);
  };

  const run = new RunBuilder().allUp(0);
  run.observe(1, {
    f: 'setup',
    value: { hasAdapter: true, declares: [], ...(localReads && { localReads }) },
  });
  // n1 leads one term throughout, n2 leads two terms, and n3 follows.
  for (const [ms, term] of [
    [5, 1],
    [restMs - 5, 3],
  ] as const)
    run.status(ms, 'n1', { role: 'leader', term: 2 }).status(ms + 2, 'n2', { role: 'leader', term });
  const reads = Array.from({ length: random.int(0, 4) }, (): SmallRead => {
    const [{ from, to }, node] = [interval(), random.pick(['n1', 'n2', 'n3'])];
    const isLocal = localReads === 'all' || (localReads === 'followers' && node !== 'n1');
    const ms = random.int(isLocal || occurs('lags') ? 0 : from, to);
    return { from, to, node, since: isLocal ? 0 : from, value: observed(ms, to) };
  });
  for (const [at, node] of ['n2', 'n3'].entries()) {
    const from = restMs + 20 * (at + 1);
    const excuse = node === 'n2' ? 'none' : random.pick(['none', 'none', 'behind', 'restart', 'read-again']);
    const mayLag = excuse !== 'none' && (localReads !== undefined || occurs('lags'));
    const since = localReads === undefined ? from : excuse === 'none' ? restMs : 0;
    reads.push({
      from,
      to: from + 2,
      node,
      since,
      value: observed(mayLag ? random.int(0, from) : from, from),
    });
    if (excuse === 'restart') run.life(from - 4, node, 'down', 1).life(from - 2, node, 'up', 2);
    if (excuse === 'read-again')
      reads.push({
        from: from + 4,
        to: from + 6,
        node,
        since: localReads ? restMs : from + 4,
        value: valueAt(from + 4),
      });
    run.readBack(restMs, from + 10, node, { isBehind: excuse === 'behind' });
  }
  for (const [process, { f, value, expected, swapped, ...call }] of updates.entries())
    if (f === 'cas') run.cas(expected, value, swapped, { ...call, process });
    else run[f](value, { ...call, process });
  for (const [at, { value, ...call }] of reads.entries()) run.read(value, { ...call, process: 10 + at });
  return { bugs: own, isList, updates, reads, facts: run.build() };
}

/** Applies the updates in the order of their commits, notes which compare-and-sets swapped, and returns the states. */
function commit(
  updates: readonly SmallUpdate[],
  random: Random,
  occurs: (bug: StoreBug) => boolean,
): { readonly atMs: number; readonly value: string | null }[] {
  const entries = updates.flatMap((update) => {
    const { from, to, outcome } = update;
    if (outcome === 'fail' ? !occurs('applies-rejected') : outcome === 'info' && random.chance(1 / 2))
      return [];
    const atMs = random.int(from, outcome === 'ok' ? to - 1 : 2 * restMs) + 0.5;
    const repetition = occurs('repeats') ? [{ update, atMs: atMs + random.int(1, 100), isFirst: false }] : [];
    return [{ update, atMs, isFirst: true }, ...repetition];
  });
  let value: string | null = null;
  return entries
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ update, atMs, isFirst }) => {
      if (isFirst) update.swapped = update.f !== 'cas' || value === update.expected;
      if (!occurs('drops')) value = applied(value, update);
      return { atMs, value };
    });
}
