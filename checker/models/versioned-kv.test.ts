import { expect, test } from '@jest/globals';
import { checkOperations } from '../check.ts';
import { versionedKv, type VersionedKvInput, type VersionedKvOutput } from './versioned-kv.ts';

type Step = [VersionedKvInput, VersionedKvOutput | undefined];
const put = (value: string, version: number, result?: VersionedKvOutput['result']): Step => [
  { f: 'put', key: 'x', value, version },
  result && { result },
];
const get = (value: string, version: number): Step => [
  { f: 'get', key: 'x' },
  { value, version },
];

test.each([
  ['linearizable', [get('', 0), put('a', 0, 'ok'), put('b', 0, 'rejected'), get('a', 1)]],
  ['linearizable', [put('a', 0, 'maybe'), put('b', 0, 'maybe'), get('a', 1)]],
  ['linearizable', [put('a', 0), get('', 0), get('a', 1)]],
  ['illegal', [put('a', 0, 'maybe'), get('', 0)]],
  ['illegal', [put('a', 0, 'rejected')]],
  ['illegal', [put('a', 1, 'ok')]],
  ['illegal', [put('a', 0, 'ok'), get('a', 2)]],
])('history %# is %s', (verdict, steps) => {
  const operations = steps.map(([input, output], id) => ({
    id,
    process: id,
    input,
    output,
    call: id,
    return: id,
    outcome: output ? ('ok' as const) : ('info' as const),
  }));
  expect(checkOperations(versionedKv(), operations).verdict).toBe(verdict);
});
