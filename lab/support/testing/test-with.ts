import { spawnSync } from 'node:child_process';
import { test } from '@jest/globals';

/** Returns `test`, or prints a message and returns `test.skip` if the program is not installed. */
export function testWith(program: string): typeof test | typeof test.skip {
  if (spawnSync('which', [program]).status === 0) return test;
  process.stderr.write(`SKIPPED: no system was started, since ${program} is not installed here.\n`);
  return test.skip;
}
