/** Runs the checkpoints on the solution of each step, in virtual time. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { readSteps } from './steps.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { buildGuest, writeSolution } from './testing/solution.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { sampled, runsAll } from '../../support/testing/sampled.ts';

const steps = await readSteps();

function testCheckpoints(language: string, selected: typeof steps, { repeatsEarlier = false } = {}): void {
  describe(`in ${language}`, () => {
    test.each(selected.map((step) => [step.id, steps.indexOf(step)] as const))(
      'the solution of step %s passes its checkpoint, but not the next',
      async (id, at) => {
        await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-solution-'));
        const { source } = await writeSolution(language, folder.path, id);
        const program =
          language === 'typescript' ? threadGuest(source) : (await buildGuest(folder.path)).program;
        const first = repeatsEarlier ? 0 : at;
        const unmet = await firstUnmet(program, steps.slice(first, at + 2));
        expect([unmet?.step, unmet]).toEqual([steps[at + 1]?.id, unmet]);
      },
    );
  });
}

/** A student who has lost the stored progress, or loads a file into the page, passes the finished labs again. */
const halfDone = steps.filter(({ lab, endsLab }) => lab > 1 && !endsLab);

testCheckpoints('typescript', steps, { repeatsEarlier: runsAll });
testCheckpoints(
  'python',
  sampled(steps, ({ endsLab }) => endsLab),
  { repeatsEarlier: runsAll },
);
test.each(sampled(halfDone, ({ id }) => id === '2.1' || id === '5.2'))(
  'the solution of step $id still passes the search of the lab before',
  async ({ id, lab }) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-solution-'));
    const { source } = await writeSolution('typescript', folder.path, id);
    const labEnd = steps.findLast((step) => step.lab < lab);
    expect(await firstUnmet(threadGuest(source), [], labEnd)).toBeUndefined();
  },
);
