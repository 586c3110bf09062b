import { expect, test } from '@jest/globals';
import { faultSchema } from '../../formats/plan/plan.ts';
import { actionSchema, faultInjectedBy, isRemovedBy, type ButtonAction } from './actions.ts';

/** Each action that injects a lasting fault, paired with the action that removes the fault. */
const pairs: readonly (readonly [ButtonAction['do'], ButtonAction['do']])[] = [
  ['kill', 'start'],
  ['cut-power', 'start'],
  ['pause', 'resume'],
  ['isolate', 'rejoin'],
  ['remove', 'return'],
  ['add', 'dismiss'],
  ['cut', 'heal'],
  ['slow', 'heal'],
];
const about = (name: ButtonAction['do'], first: string, second: string) =>
  actionSchema.parse(
    ['cut', 'slow', 'heal'].includes(name) ? { do: name, link: [first, second] } : { do: name, node: first },
  );

test.each(pairs)('the fault injected by %s is removed only by %s', (begins, ends) => {
  const fault = faultSchema.parse(faultInjectedBy(about(begins, 'n1', 'n2')));
  const activeFault = { fault, nodes: ['n1'] };
  const ending = pairs
    .map(([, name]) => name)
    .filter((name) => isRemovedBy(about(name, 'n1', 'n2'), activeFault));
  expect(new Set(ending)).toEqual(new Set([ends]));
  expect(isRemovedBy(about(ends, 'n3', 'n1'), activeFault)).toBe(false);
});

test('a link may be healed from either end', () => {
  const fault = faultSchema.parse(faultInjectedBy({ do: 'cut', link: ['n1', 'n2'] }));
  expect(isRemovedBy({ do: 'heal', link: ['n2', 'n1'] }, { fault, nodes: ['n1'] })).toBe(true);
});
