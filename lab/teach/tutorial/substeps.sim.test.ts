import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { guestSimulator } from '../sim/simulator/guest-simulator.ts';
import { selectionOf } from '../stages/selection.ts';
import { memoryTestbed } from '../stages/memory-testbed.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { checkpointsOf } from './checkpoint.ts';
import { readSteps } from './steps.ts';
import { buildGuest, writeSolution } from './testing/solution.ts';
import { substepsOf } from './substeps.ts';

const substeps = (await readSteps()).flatMap(substepsOf);

describe.each(['typescript', 'python'])('in %s', (language) => {
  test.each(substeps.map(({ id }, at) => [id, at] as const))(
    'the solution of substep %s passes it and the earlier ones, but not the next',
    async (id, at) => {
      await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-substep-'));
      const { source } = await writeSolution(language, folder.path, id);
      const program =
        language === 'typescript' ? threadGuest(source) : (await buildGuest(folder.path)).program;
      const checkpoints = checkpointsOf(memoryTestbed(guestSimulator(program, { findsLines: false }), 'en'));
      const cases = substeps.slice(0, at + 2).map(({ testCase }) => testCase);
      const context = { out: '', signal: new AbortController().signal };
      const { checks } = await checkpoints.run(context, selectionOf({ cases, needs: ['rpc'] }));
      expect(checks).toMatchObject(
        cases.map(({ name }, each) => ({ name, outcome: each <= at ? 'passed' : 'inconclusive' })),
      );
    },
  );
});
