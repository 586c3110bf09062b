/**
 * Each anomaly name, such as "stale read", makes a claim about the history. These tests verify those claims
 * by brute force on small histories, using only the operations' inputs and outputs.
 */
import { expect, test } from '@jest/globals';
import { bruteForce } from '../brute-force.ts';
import { checkOperations } from '../check.ts';
import { seededDraw } from '../testing/draw.ts';
import { simulate } from '../testing/simulated-history.ts';
import { initialNumber, type RegisterOperation, smallHistory } from '../testing/small-history.ts';
import { casRegister } from '../models/register.ts';
import type { Anomaly, Violation } from '../result.ts';

const model = casRegister<number>({ initial: initialNumber });

/** Returns the value that the operation would write if it took effect. */
function intended({ input }: RegisterOperation): number | undefined {
  if (input.f === 'write') return input.value;
  return input.f === 'cas' && input.from !== input.to ? input.to : undefined;
}
/** Whether the response shows that the operation had no effect. */
const isDenied = ({ outcome, output }: RegisterOperation) => outcome === 'fail' || output?.swapped === false;
const isChange = (operation: RegisterOperation) => !isDenied(operation) && intended(operation) !== undefined;
/** Returns the value that the register held according to the response. */
function saw({ input, outcome, output }: RegisterOperation): number | undefined {
  if (outcome !== 'ok') return undefined;
  return input.f === 'cas' && output?.swapped === true ? input.from : output?.value;
}
/**
 * Returns the value that the operation observed. For a compare-and-set with an unknown outcome, returns the
 * expected value, because the swap can only have happened if the register held that value.
 */
const found = (operation: RegisterOperation) =>
  operation.outcome === 'info' && operation.input.f === 'cas' ? operation.input.from : saw(operation);
const isObservation = (operation: RegisterOperation) => !isChange(operation) && saw(operation) !== undefined;
const ended = (operation: RegisterOperation) => (operation.outcome === 'ok' ? operation.return : Infinity);

/** Whether `value` is the only value that the operation `observation` can have observed. */
function mustFind(
  history: readonly RegisterOperation[],
  observation: RegisterOperation,
  value: number,
): boolean {
  const { key } = observation.input;
  const writes = history
    .filter(isChange)
    .map((each) => ({ ...each, input: { f: 'write', key, value: intended(each) ?? 0 } as const }));
  const canFind = (found: number) =>
    bruteForce(model, [...writes, { ...observation, input: { f: 'read', key }, output: { value: found } }]);
  const values = new Set([initialNumber, ...history.flatMap((each) => intended(each) ?? [])]);
  return [...values].every((each) => canFind(each) === (each === value));
}

interface Case {
  readonly history: readonly RegisterOperation[];
  readonly core: readonly RegisterOperation[];
  /**
   * `late` and `before` come from `violation.bounding`, the operations whose timing causes the violation.
   * `late` is the one that was invoked last. `before` holds those that returned before `late` was invoked.
   */
  readonly late: RegisterOperation | undefined;
  readonly before: readonly RegisterOperation[];
  /** The operation that the explanation names first. */
  readonly blamedId: number | undefined;
}

/** Returns the last write in `before`, but only if the written value was never observed. */
function unseenProof({ history, before }: Case): RegisterOperation | undefined {
  const last = before.filter(isChange).sort((a, b) => b.return - a.return)[0];
  return last === undefined || history.some((each) => saw(each) === intended(last)) ? undefined : last;
}
function isLost(given: Case): boolean {
  const proof = unseenProof(given);
  const value = proof === undefined ? undefined : intended(proof);
  return (
    value !== undefined &&
    given.history.some(
      (each) => each !== given.late && isObservation(each) && mustFind(given.history, each, value),
    )
  );
}
/** Whether the explanation blames the operation `late`, and that operation satisfies `isOfKind`. */
const isBlamed = ({ late, blamedId }: Case, isOfKind: (operation: RegisterOperation) => boolean) =>
  late !== undefined && isOfKind(late) && blamedId === late.id;

const claims: Readonly<Record<Exclude<Anomaly, 'no order'>, (given: Case) => boolean>> = {
  'stale read': (given) => isBlamed(given, isObservation) && given.before.some(isChange) && !isLost(given),
  'new then old': (given) => isBlamed(given, isObservation) && given.before.some(isObservation),
  'lost update': (given) => isBlamed(given, isChange) || (isBlamed(given, isObservation) && isLost(given)),
  phantom: ({ history, core }) =>
    core.some((each) => {
      const value = found(each);
      return value !== undefined && history.every((other) => intended(other) !== value);
    }),
  'aborted read': ({ history, core }) =>
    core.filter(isDenied).some((denied) => {
      const value = intended(denied);
      const writers = history.filter((each) => intended(each) === value);
      return core.some((each) => found(each) === value) && writers.every(isDenied);
    }),
  'read from the future': ({ late, before }) => late !== undefined && isChange(late) && before.length > 0,
  'two swaps from one value': ({ core }) => {
    const from = core.flatMap(({ input }) => (input.f === 'cas' ? input.from : []));
    return new Set(from).size < from.length;
  },
  'circular swaps': ({ core }) => {
    const left = new Set(core.map(intended));
    return core.every(({ input }) => input.f !== 'cas' || left.has(input.from));
  },
  'contradicting answer': ({ core }) =>
    core.some(
      ({ input, output }) => input.f === 'cas' && output?.swapped === false && output.value === input.from,
    ),
};

function caseOf(history: readonly RegisterOperation[], violation: Violation): Case {
  const named = (ids: readonly number[]) => history.filter(({ id }) => ids.includes(id));
  const late = named(violation.bounding).sort((a, b) => b.call - a.call)[0];
  const core = named(violation.core);
  const before = named(violation.bounding).filter((each) => late !== undefined && ended(each) < late.call);
  const blamedId = /^#(\d+) /.exec(violation.explain({ who: (id) => `#${id}` }))?.[1];
  return { history, core, late, before, blamedId: blamedId === undefined ? undefined : Number(blamedId) };
}

test('the claim of each reported anomaly is true', () => {
  const seen = new Map<Anomaly, number>();
  for (let seed = 1; seed <= 20_000; seed++) {
    const history = smallHistory(seededDraw(seed), 8);
    const violation = checkOperations(model, history).partitions[0]?.violation;
    if (violation === undefined || violation.anomaly === 'no order') continue;
    const { anomaly } = violation;
    seen.set(anomaly, (seen.get(anomaly) ?? 0) + 1);
    const holds = claims[anomaly](caseOf(history, violation));
    expect({ seed, anomaly, holds }).toEqual({ seed, anomaly, holds: true });
  }
  expect([...seen.keys()].sort()).toEqual(Object.keys(claims).sort());
});

test('no other write lies between a stale read and the write that it contradicts', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const history = simulate(seededDraw(seed), { operations: 400, clients: 5, casPercent: seed });
    const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
    const [early, late] = [reads[seed % 20], reads.at(-5)];
    const planted = history.map((each) => (each === late ? { ...each, output: early?.output } : each));
    const violation = checkOperations(model, planted).partitions[0]?.violation;
    const changes = planted.filter((each) => isChange(each) && each.return < (late?.call ?? 0));
    const shown = changes.filter(({ id }) => violation?.bounding.includes(id)).at(-1);
    expect([seed, violation?.bounding]).toEqual([seed, expect.arrayContaining([late?.id, shown?.id])]);
    expect([seed, changes.filter(({ call }) => call > (shown?.return ?? 0))]).toEqual([seed, []]);
  }
});
