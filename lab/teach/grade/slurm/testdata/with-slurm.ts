/** `describe` for tests that need a real Slurm cluster. Without one they are skipped with a notice. */
import { spawnSync } from 'node:child_process';
import { describe } from '@jest/globals';

const timeoutMs = 10_000;

const { stdout } = spawnSync('sinfo', ['--noheader', '--states=idle,mixed,allocated'], {
  encoding: 'utf8',
  timeout: timeoutMs,
});
const isAvailable = typeof stdout === 'string' && stdout !== '';
if (!isAvailable)
  process.stderr.write(
    'SKIPPED: the Slurm tests, because no Slurm cluster is available (make slurm starts one).\n',
  );

export const describeWithSlurm: typeof describe.skip = isAvailable ? describe : describe.skip;
