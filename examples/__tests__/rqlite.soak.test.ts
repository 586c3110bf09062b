/** Tests the adapter for rqlite, if `rqlited` is on the PATH. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { inconclusiveExitCode } from '../../lab/cli/exit-codes.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';

const test = testWith('rqlited');
const store = mkdtempSync(join(tmpdir(), 'raft-lab-rqlite-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));

const attemptsMax = 3;
const compressing = ['--adapter', './adapter.ts', '--cmd', 'rqlited -compress-snap-transport'];
const knownBugs = ['--expected-failures', 'expected-failures.yaml'];

function runLab(...args: readonly string[]) {
  const options = { cwd: join(import.meta.dirname, '../rqlite'), encoding: 'utf8' } as const;
  const { status, stdout } = spawnSync('../../raft-lab', [...args, '--out', store], options);
  retryIf(status === inconclusiveExitCode, `inconclusive\n${stdout}`);
  return { status, stdout };
}

const latest = (file: string): string => readFileSync(join(store, 'latest', file), 'utf8');

function verdictOf(name: string): string | undefined {
  const { properties } = JSON.parse(latest('results.json')) as Results;
  return properties.find((property) => property.name === name)?.verdict;
}

test('a cluster bootstraps, and the capture has no gap after a compressed snapshot', () =>
  retryTest(attemptsMax, () => {
    const plan = ['--nodes', '3', '--time', '20', '--nemesis', 'fall-behind', '--seed', '1', '--no-shrink'];
    expect(runLab('test', ...compressing, ...knownBugs, ...plan)).toMatchObject({ status: 0 });
    expect(verdictOf('linearizable')).toBe('pass');
    expect(latest('nodes/messages.jsonl')).toContain('InstallSnapshot');
    expect(latest('nodes/messages.jsonl')).not.toContain('unheard');
  }));

test.each(['one-vote', 'lagging-follower-brought-back', 'installed-state-survives-restart'])(
  'a single node with compressed snapshots passes %s',
  (name) =>
    retryTest(attemptsMax, () => {
      expect(runLab('rules', ...compressing, '--only', name)).toMatchObject({ status: 0 });
      expect(JSON.parse(readFileSync(join(store, 'rules.json'), 'utf8'))).toMatchObject({
        answers: [{ name, outcome: 'kept' }],
      });
    }),
);

test('a forwarded write is applied twice, as docs/evidence/bugs.md says', () =>
  retryTest(attemptsMax, () => {
    const node = ['--adapter', './short-timeout.ts', '--cmd', 'rqlited'];
    const { status } = runLab('test', ...node, '--plan', 'late-responses.yaml', '--no-shrink');
    retryIf(status === 0, 'the bug was missed');
    expect(status).toBe(1);
    expect(verdictOf('linearizable')).toBe('fail');
  }));
