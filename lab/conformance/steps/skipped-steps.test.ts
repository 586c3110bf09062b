/** Steps that need a disk fault, on a machine that cannot inject one. These tests run in virtual time. */
import { expect, test } from '@jest/globals';
import { asRequired, exitCodeOf } from '../../stages/result.ts';
import { LabError } from '../../support/lab-error.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { simulatedSingleNode } from '../../sim/conformance.ts';
import { withoutRoot } from '../../sim/testdata/without-root.ts';
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import { reportedCase } from '../report/report-cases.ts';
import { renderReplay } from '../report/render-reproducer.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { CaseResult } from '../fixture/case-result.ts';
import { CaseFixture, type CaseTarget } from '../fixture/case-fixture.ts';
import { stepsCase } from './steps-case.ts';
import type { ReproducerStep } from './steps.ts';
import { casesJunit } from '../testdata/concluded.ts';

const append: ReproducerStep = { do: 'append', writes: 1, peers: 'all' };
const powerCut: readonly ReproducerStep[] = [append, { do: 'restart', power: true }];

function targetWithoutRoot(mutant?: string, labSyncsWrites = false): CaseTarget {
  const open = simulatedSingleNode({
    seed: 1,
    mutant: mutant === undefined ? undefined : mutantNamed(mutant),
  });
  return { open: (settings) => open(settings).then(withoutRoot), labSyncsWrites };
}

async function run(steps: readonly ReproducerStep[], target: CaseTarget): Promise<CaseResult<CheckName>> {
  await using fixture = new CaseFixture(target);
  return await fixture.run(stepsCase({ voters: 5, snapshotEntries: 8, steps }));
}

test.each<[string, readonly ReproducerStep[]]>([
  ['a power cut', powerCut],
  ['a stalled disk', [{ do: 'stall' }, append]],
])('a reproducer with %s is skipped, with the remedy in every output', async (_, steps) => {
  const result = await run(steps, targetWithoutRoot('never-flushes'));
  expect(result).toMatchObject({ outcome: 'skipped', ...withoutDiskFaults('no root') });
  const check = reportedCase(result);
  expect(exitCodeOf(asRequired({ checks: [check] }))).toBe(3);
  expect(renderReplay(result, 1)).toContain('sudo');
  expect(casesJunit([result])).toMatch(/<skipped message="[^"]*sudo/);
});

test('a node that loses its log in a kill still fails', async () => {
  expect(await run(powerCut, targetWithoutRoot('forgets-log'))).toMatchObject({ outcome: 'failed' });
});

test('a kill replaces the power cut if the lab flushes for the node', async () => {
  expect(await run(powerCut, targetWithoutRoot(undefined, true))).toMatchObject({
    outcome: 'passed',
    examined: { kills: 1, peerMessages: expect.any(Number) },
  });
});

test('a failure to start the fake peers is an error of the lab', async () => {
  const error = new LabError('environment', 'the peers cannot listen');
  const open: CaseTarget['open'] = async (settings) =>
    Object.assign(await targetWithoutRoot().open(settings), { playPeers: () => Promise.reject(error) });
  await expect(run([append], { open })).rejects.toBe(error);
});
