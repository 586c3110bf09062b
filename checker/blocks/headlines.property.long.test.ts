/**
 * Each name of an anomaly claims something. The claims are checked here on small histories, by brute force
 * and from inputs and answers alone.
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

/** The value that the operation would leave if it took effect. */
function intended({ input }: RegisterOperation): number | undefined {
  if (input.f === 'write') return input.value;
  return input.f === 'cas' && input.from !== input.to ? input.to : undefined;
}
/** Whether it was told that it took no effect. */
const isDenied = ({ outcome, output }: RegisterOperation) => outcome === 'fail' || output?.swapped === false;
const isChange = (operation: RegisterOperation) => !isDenied(operation) && intended(operation) !== undefined;
/** The value that the register held, as the answer says. */
function saw({ input, outcome, output }: RegisterOperation): number | undefined {
  if (outcome !== 'ok') return undefined;
  return input.f === 'cas' && output?.swapped === true ? input.from : output?.value;
}
/** As `saw`, and for an unanswered compare-and-set the value that it must have found if it took effect. */
const found = (operation: RegisterOperation) =>
  operation.outcome === 'info' && operation.input.f === 'cas' ? operation.input.from : saw(operation);
const isLook = (operation: RegisterOperation) => !isChange(operation) && saw(operation) !== undefined;
const ended = (operation: RegisterOperation) => (operation.outcome === 'ok' ? operation.return : Infinity);

/** Whether `look` can only have found `value`. */
function mustFind(history: readonly RegisterOperation[], look: RegisterOperation, value: number): boolean {
  const { key } = look.input;
  const writes = history
    .filter(isChange)
    .map((each) => ({ ...each, input: { f: 'write', key, value: intended(each) ?? 0 } as const }));
  const canFind = (found: number) =>
    bruteForce(model, [...writes, { ...look, input: { f: 'read', key }, output: { value: found } }]);
  const values = new Set([initialNumber, ...history.flatMap((each) => intended(each) ?? [])]);
  return [...values].every((each) => canFind(each) === (each === value));
}

interface Case {
  readonly history: readonly RegisterOperation[];
  readonly core: readonly RegisterOperation[];
  /** Of the operations whose times matter, the one that began last, and what had ended before. */
  readonly late: RegisterOperation | undefined;
  readonly before: readonly RegisterOperation[];
  readonly says: string;
}

/** The acknowledged change that the late answer contradicts, if nobody ever saw what it left. */
function unseenProof({ history, before }: Case): RegisterOperation | undefined {
  const last = before.filter(isChange).sort((a, b) => b.return - a.return)[0];
  return last === undefined || history.some((each) => saw(each) === intended(last)) ? undefined : last;
}
function isLost(given: Case): boolean {
  const proof = unseenProof(given);
  const value = proof === undefined ? undefined : intended(proof);
  return (
    value !== undefined &&
    given.history.some((each) => each !== given.late && isLook(each) && mustFind(given.history, each, value))
  );
}
/** Whether the sentence is about the operation that began last, and that is of the kind. */
const isBlamed = ({ late, says }: Case, isOfKind: (operation: RegisterOperation) => boolean) =>
  late !== undefined && isOfKind(late) && says.startsWith(`Process ${late.process} `);

const claims: Readonly<Record<Exclude<Anomaly, 'no order'>, (given: Case) => boolean>> = {
  'stale read': (given) => isBlamed(given, isLook) && given.before.some(isChange) && !isLost(given),
  'new then old': (given) => isBlamed(given, isLook) && given.before.some(isLook),
  'lost update': (given) =>
    isBlamed(given, isChange) ||
    (isBlamed(given, isLook) && isLost(given) && given.says.endsWith('is lost.')),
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
  return { history, core, late, before, says: violation.explain() };
}

test('what a headline claims is so', () => {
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

test('between an answer that came too late and the change that it contradicts lies no other', () => {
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
