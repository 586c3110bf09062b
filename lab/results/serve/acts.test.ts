import { expect, test } from '@jest/globals';
import { faultSchema } from '../../formats/plan/plan.ts';
import { actSchema, begunBy, isEndedBy, type ButtonAct } from './acts.ts';

/** Each action that injects a lasting fault, paired with the action that removes the fault. */
const pairs: readonly (readonly [ButtonAct['do'], ButtonAct['do']])[] = [
  ['kill', 'start'],
  ['cut-power', 'start'],
  ['pause', 'resume'],
  ['isolate', 'rejoin'],
  ['remove', 'return'],
  ['add', 'dismiss'],
  ['cut', 'heal'],
  ['slow', 'heal'],
];
const about = (name: ButtonAct['do'], one: string, other: string) =>
  actSchema.parse(
    ['cut', 'slow', 'heal'].includes(name) ? { do: name, link: [one, other] } : { do: name, node: one },
  );

test.each(pairs)('the fault injected by %s is removed only by %s', (begins, ends) => {
  const fault = faultSchema.parse(begunBy(about(begins, 'n1', 'n2')));
  const struck = { fault, nodes: ['n1'] };
  const ending = pairs.map(([, name]) => name).filter((name) => isEndedBy(about(name, 'n1', 'n2'), struck));
  expect(new Set(ending)).toEqual(new Set([ends]));
  expect(isEndedBy(about(ends, 'n3', 'n1'), struck)).toBe(false);
});

test('a link may be healed from either end', () => {
  const fault = faultSchema.parse(begunBy({ do: 'cut', link: ['n1', 'n2'] }));
  expect(isEndedBy({ do: 'heal', link: ['n2', 'n1'] }, { fault, nodes: ['n1'] })).toBe(true);
});
