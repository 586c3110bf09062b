import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readSteps } from '../../tutorial/steps.ts';
import { buildGuest, writeSolution } from '../../tutorial/testing/solution.ts';
import { GuestEnded, type Guest } from '../guest/guest.ts';
import { openGuest } from '../guest/open-guest.ts';
import { caseKind } from '../../../conformance/fixture/expected-results.ts';
import { runChecks } from '../../../stages/checks/run-checks.ts';
import { programCases } from './program-cases.ts';
import { SimulationError } from '../../../sim/simulator/simulation-error.ts';

test('a guest gets stuck only twice: in its test case, and in the replay that records it', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-stuck-'));
  await writeSolution('python', folder.path, '1.3');
  const { program } = await buildGuest(folder.path);
  let timeouts = 0;
  const launch = (): Guest => {
    const guest = openGuest(program);
    return {
      exchange(event, print) {
        const response = guest.exchange(event, print);
        if (!response.includes('RequestVote')) return response;
        timeouts += 1;
        throw new GuestEnded({ stuckMs: 3_000, stack: '' });
      },
      close: () => guest.close(),
    };
  };
  const { signal } = new AbortController();
  const { cases = [] } = (await readSteps()).find(({ id }) => id === '1.2') ?? {};
  const run = programCases({ ...program, launch }, signal, undefined, { features: ['rpc'] });
  await expect(runChecks(caseKind, cases, () => [{ checks: cases, run }])).rejects.toThrow(SimulationError);
  expect(timeouts).toBe(2);
});
