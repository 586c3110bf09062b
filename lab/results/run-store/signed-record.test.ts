import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { NodeRecord } from './node-record.ts';
import { savedTestText } from './saved-test.ts';
import { isTrusted, signedCopy, signedRecord } from './signed-record.ts';

const node = { kind: 'image', image: 'mine' } as const;
const record: NodeRecord = { version: 1, cluster: 'docker', node, env: {}, withheld: [] };
const at = (path: string): string => join(import.meta.dirname, path);

test.each([
  ['store/stage/bug.json', true],
  ['download/bug.json', false],
])('the copy of %s in a report is trusted: %p', (original, expected) => {
  const text = savedTestText({ tests: '--only one-vote', node: signedRecord(record, at('store/stage')) });
  const copy = JSON.parse(signedCopy(text, at(original), at('store/report'))) as { node: NodeRecord };
  expect(isTrusted(copy.node, at('store/report/1-stage/bug.json'))).toBe(expected);
});
