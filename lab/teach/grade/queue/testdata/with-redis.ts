/** `describe` for tests that need a real Redis server. Without one they are skipped with a notice. */
import { spawnSync } from 'node:child_process';
import { describe } from '@jest/globals';

const found = spawnSync('redis-server', ['--version']).status === 0;
if (!found)
  process.stderr.write(
    'SKIPPED: the queue tests, because redis-server is not installed (apt-get install redis-server).\n',
  );

export const describeWithRedis: typeof describe.skip = found ? describe : describe.skip;
