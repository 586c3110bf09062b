/** Tests an unmodified etcd through the adapter for its own API. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { fencesIn } from '../../docs/__tests__/testing/markdown.ts';
import { ownApi, testEtcdConformance } from './testing/own-api-tests.ts';
import { runsAll } from '../../lab/support/testing/sampled.ts';

test('docs/reference/adapter.md quotes the sample adapter exactly', () => {
  const [shown] = fencesIn('reference/adapter.md').filter(({ language }) => language === 'ts');
  expect(`${shown?.text}\n`).toBe(readFileSync(join(ownApi, 'adapter.ts'), 'utf8'));
});

if (runsAll) testEtcdConformance([], 100);
else testEtcdConformance(['--only', '5.4'], 7);
