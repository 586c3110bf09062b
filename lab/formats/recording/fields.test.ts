import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fieldsAfter, lastWrite, writesBetween } from './fields.ts';
import type { Fields } from './recording.ts';

test('the writes between two states lead from one to the other', async () => {
  const key = fc.constantFrom('a', 'b', '0', 'length', 'toString');
  const { object } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 3 }, fc.constantFrom(null, 1, 'x', { $: 'NaN' }), tie('list'), tie('object')),
    list: fc.array(tie('value'), { maxLength: 3 }),
    object: fc.dictionary(key, tie('value')),
  }));
  await fc.assert(
    fc.property(object, object, (one, other) => {
      const writes = [...writesBetween({}, one as Fields), ...writesBetween(one as Fields, other as Fields)];
      expect(fieldsAfter(writes)).toEqual(other);
    }),
  );
});

test('a write cannot reach a prototype, or make an array sparse', () => {
  const paths = [
    ['__proto__', 'polluted'],
    ['log', '999999999'],
    ['log', 'length'],
  ];
  expect(fieldsAfter([{ path: ['log'], value: [] }, ...paths.map((path) => ({ path, value: 1 }))])).toEqual({
    log: [],
  });
  expect({}).not.toHaveProperty('polluted');
});

test('the last write to a value may be one to its part or to its owner, but not to its neighbour', () => {
  const writes = [['peers'], ['peers', 'n2', 'match'], ['peers', 'n3']].map((path) => ({ path, value: 0 }));
  expect(lastWrite(writes, ['peers', 'n2'])).toBe(writes[1]);
  expect(lastWrite(writes, ['peers', 'n2', 'next'])).toBe(writes[0]);
});
