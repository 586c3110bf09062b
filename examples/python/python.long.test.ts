/** Runs the unit tests of the Python node, and a copy of it with a bug. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import type { Results } from '../../lab/results/report/results.ts';
import { isNightly } from '../../lab/support/testing/nightly.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';

const python = 'python3';
const hasPython = spawnSync(python, ['-c', 'import sys; sys.exit(sys.version_info < (3, 9))']).status === 0;
if (!hasPython)
  process.stderr.write(
    '\nSKIPPED: the tests of examples/python did not run. They need python3, 3.9 or newer.\n\n',
  );

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-python-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('the Python node', () => {
  (hasPython ? test : test.skip)('passes its own tests', () => {
    const run = spawnSync(python, [join(import.meta.dirname, 'tests/run.py')], {
      encoding: 'utf8',
      env: { ...process.env, SEEDS: '25' },
    });
    const [, tests = '0', failed] = /^(\d+) tests, (\d+) failed$/m.exec(run.stdout) ?? [];
    expect({ failed, stderr: run.stderr }).toMatchObject({ failed: '0' });
    // A lower count means that test discovery is broken.
    expect(Number(tests)).toBeGreaterThan(40);
  });

  (hasPython ? test : test.skip)(
    'fails a quiet phase if heartbeats do not reset its election timer',
    async () => {
      cpSync(import.meta.dirname, directory, { recursive: true });
      const file = join(directory, 'raft/replication.py');
      writeFileSync(file, readFileSync(file, 'utf8').replace('self.election_elapsed = ', ''));
      const fault = { kind: 'quiet', target: 'majority', stableMs: 1_500 };
      const plan = { durationMs: 500, coverage: [], schedule: [{ id: 'q', afterMs: 400, forMs: 1, fault }] };
      writeFileSync(join(directory, 'plan.json'), JSON.stringify(plan));
      const args = [
        'test',
        '--cluster',
        'process',
        ...(isNightly ? [] : ['--nodes', '3', '--plan', 'plan.json']),
      ];
      await retryTest(3, () => {
        const { status } = spawnSync(join(import.meta.dirname, '../../raft-lab'), args, { cwd: directory });
        retryIf(status === 3, 'the run was inconclusive');
        const results = JSON.parse(
          readFileSync(join(directory, 'store/latest/results.json'), 'utf8'),
        ) as Results;
        expect(results).toMatchObject({ exitCode: 2, cause: { rule: 'election-timer-reset' } });
      });
    },
  );
});
