/** `describe` for tests that need a real Slurm cluster. Without one they are skipped with a notice. */
import { spawnSync } from 'node:child_process';
import { describe } from '@jest/globals';

const patienceMs = 10_000;

const { stdout } = spawnSync('sinfo', ['--noheader', '--states=idle,mixed,allocated'], {
  encoding: 'utf8',
  timeout: patienceMs,
});
const answers = typeof stdout === 'string' && stdout !== '';
if (!answers)
  process.stderr.write('SKIPPED: the Slurm tests, because no Slurm cluster is available (make slurm starts one).\n');

export const describeWithSlurm = answers ? describe : describe.skip;
