/** Compares the check with a definition that tries every log, and its harms with the bugs that the store has. */
import { expect, test } from '@jest/globals';
import { linearizable } from '../properties/linearizable.ts';
import { harmNames, type HarmName } from './harm.ts';
import {
  applied,
  smallExecution,
  type SmallExecution,
  type SmallRead,
  type SmallUpdate,
  type StoreBug,
} from './testdata/small-execution.ts';
import { seeds } from '../../support/testing/sampled.ts';

/** Whether some log of the updates explains all responses, if each read returns the state after a prefix of it. */
function isExplained({ updates, reads }: SmallExecution): boolean {
  function extend(log: readonly SmallUpdate[], states: readonly (string | null)[]): boolean {
    const rest = updates.filter((update) => update.outcome !== 'fail' && !log.includes(update));
    if (rest.every(({ outcome }) => outcome !== 'ok') && hasPrefixes(log, states, reads, new Map()))
      return true;
    const state = states.at(-1) ?? null;
    return rest.some(
      (next) =>
        !rest.some((other) => other.outcome === 'ok' && other.to < next.from) &&
        (next.f !== 'cas' || next.outcome !== 'ok' || next.swapped === (state === next.expected)) &&
        extend([...log, next], [...states, applied(state, next)]),
    );
  }
  return extend([], [null]);
}

function hasPrefixes(
  log: readonly SmallUpdate[],
  states: readonly (string | null)[],
  [read, ...rest]: readonly SmallRead[],
  chosen: ReadonlyMap<SmallRead, number>,
): boolean {
  if (read === undefined) return true;
  return states.some(
    (state, length) =>
      state === read.value &&
      log.every((update, at) =>
        at < length ? update.from < read.to : !(update.outcome === 'ok' && update.to < read.since),
      ) &&
      [...chosen].every(
        ([other, its]) =>
          !(other.to < read.since && its > length) && !(read.to < other.since && length > its),
      ) &&
      hasPrefixes(log, states, rest, new Map([...chosen, [read, length]])),
  );
}

/** The bugs that can do each harm. In a register, a repetition erases the writes between the two copies. */
function causesOf(harm: HarmName, isList: boolean): readonly StoreBug[] | undefined {
  const causes: Partial<Record<HarmName, readonly StoreBug[]>> = {
    'lost-write': isList ? ['drops'] : ['drops', 'repeats'],
    'invented-value': ['corrupts'],
    'repeated-write': ['repeats'],
    'rejected-write': ['applies-rejected', 'repeats'],
    // A mismatch shows that some write took effect, but not which.
    contradiction: ['reads-uncommitted', 'drops', 'repeats', 'applies-rejected'],
  };
  return causes[harm];
}

function testAgreement(seeds: readonly number[]): void {
  test(`${seeds.length} histories from seed ${seeds[0]} get the verdict of the definition, and only true harms`, () => {
    const named = new Set<HarmName | undefined>();
    const wrong = seeds.flatMap((seed) => {
      const execution = smallExecution(seed);
      const { outcome, evidence } = linearizable(execution.facts);
      const harms = outcome === 'failed' ? evidence.map(({ harm }) => harm) : [undefined];
      for (const harm of harms) named.add(harm);
      if ((outcome === 'failed') === isExplained(execution)) return `seed ${seed}: ${outcome}`;
      if (outcome !== 'failed') return [];
      return harms
        .filter(
          (harm) =>
            harm === undefined ||
            causesOf(harm, execution.isList)?.some((bug) => execution.bugs.has(bug)) === false,
        )
        .map((harm) => `seed ${seed}: ${harm} without its cause`);
    });
    expect(wrong.slice(0, 10)).toEqual([]);
    expect(named).toEqual(new Set([undefined, ...harmNames]));
  });
}

testAgreement(
  seeds(
    Array.from({ length: 5_000 }, (_, at) => at + 1),
    100_000,
  ),
);
