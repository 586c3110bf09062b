import { expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { describeOutages, finalOutage, type Outage } from './outage.ts';

/** Writes fail from 10 s to 30 s. The lab then takes 10 s to stop. */
function outageWith(addFaults: (run: RunBuilder) => RunBuilder): Outage | undefined {
  const run = new RunBuilder().phase(0, 'faults');
  for (const [process, from] of [10_000, 20_000, 29_000].entries())
    run.write(`${from}`, { process, from, to: from + 1_000, outcome: 'info' });
  return finalOutage(addFaults(run).phase(40_000, 'stop').history);
}

const killed = (from: number, to: number) => (run: RunBuilder) =>
  run.step(from, to, 'a', { kind: 'kill', target: 'n1' });

test.each([
  ['no fault', (run: RunBuilder) => run, false],
  ['a fault that ended long before', killed(1_000, 2_000), false],
  ['a fault that explains only its start', killed(9_000, 12_000), false],
  ['a fault that the interrupt healed', killed(9_000, 30_500), true],
  ['a fault that had just ended', killed(9_000, 27_000), true],
  ['an isolated voter', (run: RunBuilder) => run.cutOff(9_000, ['n1']), true],
])('tells whether faults explain an outage, given %s', (_, addFaults, isUnderFaults) => {
  expect(outageWith(addFaults)).toEqual({ kind: 'write', seconds: 30, isUnderFaults });
});

test("a description says whether the lab's faults explain an outage, and prefers one that they do not", () => {
  const explained: Outage = { kind: 'write', seconds: 20, isUnderFaults: true };
  const unexplained: Outage = { kind: 'write', seconds: 10, isUnderFaults: false };
  const lines = [[explained], [explained, explained], [explained, unexplained]].map(describeOutages);
  expectGolden(`${lines.join('\n')}\n`, new URL('testdata/outages.golden.txt', import.meta.url));
});
