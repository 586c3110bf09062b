/** Plants bugs in the message monitor, and checks that the reference node is not blamed for them. */
import { afterEach, expect, jest, test } from '@jest/globals';
import { MonitorError } from '../../check/invariants/messages/assert.ts';
import { ReceivedLog } from '../../check/invariants/messages/received-log.ts';
import { Votes } from '../../check/invariants/messages/votes.ts';
import { allCases } from '../../conformance/cases/all-cases.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { simulate } from '../sim-run.ts';

afterEach(() => void jest.restoreAllMocks());

const bugs = {
  votes: () => jest.spyOn(Votes.prototype, 'add').mockReturnValue(),
  'received entries': () => jest.spyOn(ReceivedLog.prototype, 'termsAt').mockReturnValue([]),
};

test.each([
  ['votes', 'one-vote'],
  ['votes', 'two-of-four-commit-nothing'],
  ['received entries', 'pre-vote-for-newer-logs'],
] as const)('if the monitor loses %s, the test case %s ends with an error of the lab', async (bug, name) => {
  bugs[bug]();
  const cases = allCases.filter((testCase) => testCase.name === name);
  await expect(runCasesInVirtualTime({ seed: 1, cases })).rejects.toThrow(MonitorError);
});

test.each([
  ['at its end', 2_000],
  ['while it is in progress', 20_000],
])('so does a run that is checked %s', async (_, durationMs) => {
  bugs['received entries']();
  const run = simulate({ seed: 1, nodes: 3, durationMs, rate: 10, captured: true, blackBox: true });
  await expect(run).rejects.toThrow(MonitorError);
});
