/** Tests unmodified systems through adapters for their own APIs: the sample service and etcd. */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { fencesIn } from '../docs/__tests__/testing/markdown.ts';
import { testWith } from '../lab/support/testing/test-with.ts';
import { root, ownApi, store, build, testEtcdConformance } from './testing/own-api-tests.ts';

test('docs/reference/adapter.md quotes the sample adapter exactly', () => {
  const [shown] = fencesIn('reference/adapter.md').filter(({ language }) => language === 'ts');
  expect(`${shown?.text}\n`).toBe(readFileSync(join(ownApi, 'adapter.ts'), 'utf8'));
});

testWith('go')('the sample service passes its partition test', () => {
  const service = join(ownApi, 'service');
  build(ownApi, service);
  const jest = join(root, 'node_modules/jest/bin/jest.js');
  const args = [
    '--config',
    join(root, 'jest.config.mjs'),
    '--testPathIgnorePatterns',
    '/node_modules/',
    '--runTestsByPath',
  ];
  const { status, stderr } = spawnSync(
    process.execPath,
    [...process.execArgv, jest, ...args, join(ownApi, 'partition.test.ts')],
    {
      cwd: ownApi,
      encoding: 'utf8',
    },
  );
  rmSync(service);
  expect({ status, stderr }).toMatchObject({ status: 0 });
});

testWith('go')('the reproducer in the docs shows a bug of hashicorp/raft', () => {
  const service = join(store, 'service');
  build(ownApi, service);
  const page = readFileSync(join(root, 'docs/reference/reproducers.md'), 'utf8');
  const [reproducer = ''] = /^{[^`]*"behind"[^`]*^}/m.exec(page) ?? [];
  const file = join(store, 'stuck.json');
  writeFileSync(file, reproducer);
  const args = ['replay', file, '--adapter', './adapter.ts', '--cmd', service];
  expect(spawnSync(join(root, 'raft-lab'), args, { cwd: ownApi, encoding: 'utf8' })).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^FAIL [^]*\bn1\b[^]*\bentry\s+\d+/m),
  });
});

testEtcdConformance(['--only', '5.4'], 7);
