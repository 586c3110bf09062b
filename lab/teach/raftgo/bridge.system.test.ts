/**
 * Runs the tests of the lab's own Go code in `bridge/`.
 * @background
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { testWith } from '../../support/testing/test-with.ts';
import { goSettings } from './go-tool.ts';

testWith('go')('the bridge passes its own tests', () => {
  const { status, stdout, stderr } = spawnSync('go', ['test', '-vet=off', '-v', './...'], {
    cwd: join(import.meta.dirname, 'bridge'),
    env: { ...process.env, ...goSettings, GOFLAGS: '-trimpath' },
    encoding: 'utf8',
  });
  expect(status === 0 ? '' : stdout + stderr).toBe('');
  expect(stdout.match(/^--- PASS/gm)?.length).toBeGreaterThan(5);
});
