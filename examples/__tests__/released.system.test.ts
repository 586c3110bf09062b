/** Reproduces one of the known bugs in released Raft libraries: the one with the shortest run. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { releasedBugs } from '../released/bugs.ts';

const root = resolve(import.meta.dirname, '../..');

/** Number of runs to try. A run depends on real timing, so it can miss the bug. */
const attemptsMax = 3;
const quickest = 'pysyncobj-lost-writes';

function whyNotInstalled(): string | undefined {
  try {
    releasedBugs.find(({ name }) => name === quickest)?.buggy.install();
    return undefined;
  } catch (error) {
    return String(error);
  }
}

const missing = whyNotInstalled();
if (missing !== undefined)
  process.stderr.write(
    `\nSKIPPED: ${quickest} did not run, since it cannot be installed here. ${missing}\n\n`,
  );

(missing === undefined ? test : test.skip)(
  '`make released` reproduces the bug, and links to its description',
  () =>
    retryTest(attemptsMax, () => {
      const { status, stdout } = spawnSync('make', ['--silent', 'released', `NAME=${quickest}`], {
        cwd: root,
        encoding: 'utf8',
      });
      retryIf(status !== 0, `the bug was missed\n${stdout}`);
      expect({ status, stdout }).toMatchObject({
        status: 0,
        stdout: expect.stringContaining(`docs/evidence/bugs.md#${quickest}`),
      });
    }),
);
