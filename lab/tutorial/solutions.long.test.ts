/** Runs the checkpoints on the solution of each step, in virtual time. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { isNightly, sample } from '../support/testing/nightly.ts';
import { readSteps } from './steps.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { buildGuest, writeSolution } from './testing/solution.ts';
import { threadGuest } from './testing/thread-guest.ts';

const steps = await readSteps();

describe.each(sample(['typescript', 'python'], 1))('in %s', (language) => {
  test.each(steps.map(({ id }, at) => [id, at] as const))(
    'the solution of step %s passes its checkpoint and the earlier ones, but not the next',
    async (id, at) => {
      await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-solution-'));
      const { source } = await writeSolution(language, folder.path, id);
      const program =
        language === 'typescript' ? threadGuest(source) : (await buildGuest(folder.path)).program;
      // Without the nightly run, only the end of a lab repeats the earlier checkpoints.
      const first = isNightly || steps[at]?.endsLab === true ? 0 : at;
      const unmet = await firstUnmet(program, steps.slice(first, at + 2));
      expect([unmet?.step, unmet]).toEqual([steps[at + 1]?.id, unmet]);
    },
  );
});

/** A student who has lost the stored progress, or loads a file into the page, passes the finished labs again. */
const halfDone = steps.filter(({ lab, endsLab }) => lab > 1 && !endsLab);
test.each(sample(halfDone, ({ id }) => id === '2.1' || id === '5.2'))(
  'the solution of step $id still passes the search of the lab before',
  async ({ id, lab }) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-solution-'));
    const { source } = await writeSolution('typescript', folder.path, id);
    const labEnd = steps.findLast((step) => step.lab < lab);
    expect(await firstUnmet(threadGuest(source), [], labEnd)).toBeUndefined();
  },
);
