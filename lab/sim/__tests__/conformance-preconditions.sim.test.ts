/**
 * A test case first brings the node into a required state, its precondition. These tests cover nodes that
 * never reach that state. If a correct node would have reached it, the result must be "failed", not
 * "inconclusive".
 */
import { expect, test } from '@jest/globals';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { Mutation } from '@raft-lab/node/mutants/mutant.ts';
import { rewriteIncoming, rewriteOutgoing } from '@raft-lab/node/mutants/interceptors.ts';
import { exitCodeOfCases } from '../../conformance/fixture/suite-result.ts';
import type { CaseResult } from '../../conformance/fixture/case-result.ts';
import { allCases } from '../../conformance/cases/all-cases.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { runCasesInVirtualTime } from '../conformance.ts';

const ignoresLargeEntries: Mutation = {
  parts: rewriteIncoming((message) => (isLarge(message) ? null : message)),
};
const sendsNoLargeEntries: Mutation = {
  parts: rewriteOutgoing((outgoing) => (isLarge(outgoing.message) ? null : outgoing)),
};
const neverCampaigns: Mutation = {
  parts: rewriteOutgoing((outgoing) => (outgoing.message.kind === 'vote-request' ? null : outgoing)),
};

function isLarge(message: Message): boolean {
  if (message.kind !== 'append') return false;
  return message.entries.some(({ payload }) => payload.kind === 'command' && payload.command.length > 10_000);
}

function run(
  mutation: Mutation,
  names: readonly string[],
  isOverloaded = false,
): Promise<readonly CaseResult[]> {
  return runCasesInVirtualTime({
    seed: 1,
    mutant: { name: 'faulty', ...mutation },
    cases: allCases.filter(({ name }) => names.includes(name)),
    wrapCluster: (cluster) =>
      isOverloaded ? Object.assign(cluster, { processorWaitMs: () => cluster.clock.nowNs() / 1e6 }) : cluster,
  });
}

const summarize = (result: CaseResult): unknown => [
  result.testCase.name,
  result.outcome === 'failed' ? result.rule : labelOf(result),
];

test('a follower that ignores large entries fails, and the ignored request is a key message', async () => {
  const [result] = await run(ignoresLargeEntries, ['long-log-survives-restart']);
  const { transcript = [], events = [] } = result?.evidence[0] ?? {};
  expect(events.map((at) => transcript[at])).toContainEqual(
    expect.objectContaining({ from: 'n2', topic: 'entries' }),
  );
  expect(result).toMatchObject({
    outcome: 'failed',
    rule: 'takes-entries',
    expected: expect.stringContaining('n2'),
  });
});

test('on an overloaded machine the same follower is inconclusive', async () => {
  const [result] = await run(ignoresLargeEntries, ['long-log-survives-restart'], true);
  expect(result).toMatchObject({ outcome: 'inconclusive', cause: 'overload' });
});

test('if a command cannot be learned, the first test case fails and those that do not need the command still run', async () => {
  const names = ['leads-and-commits', 'long-log-survives-restart', 'log-survives-restart'];
  expect((await run(sendsNoLargeEntries, names)).map(summarize)).toEqual([
    ['leads-and-commits', 'leader-serves'],
    ['log-survives-restart', 'passed'],
    ['long-log-survives-restart', 'inconclusive'],
  ]);
});

test('a node that never becomes leader is still tested on votes', async () => {
  const results = await run(neverCampaigns, ['one-vote', 'applied-in-order', 'leads-and-commits']);
  expect(results.map(summarize)).toEqual([
    ['leads-and-commits', 'voters-campaign'],
    ['one-vote', 'passed'],
    ['applied-in-order', 'inconclusive'],
  ]);
  expect(exitCodeOfCases(results)).toBe(2);
});

test('a candidate that ignores its votes fails a liveness rule, not the rule about majorities', async () => {
  const parts = rewriteIncoming((message) => (message.kind === 'vote' && !message.pre ? null : message));
  const name = 'own-vote-elects-nobody';
  expect((await run({ parts }, [name])).map(summarize)).toEqual([[name, 'leader-serves']]);
});
