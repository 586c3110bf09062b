/** A situation that cannot be set up is a finding if everything was there that a right node needs for it. */
import { expect, test } from '@jest/globals';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { Mutation } from '@raft-lab/node/mutants/mutant.ts';
import { hears, says } from '@raft-lab/node/mutants/wrong-core.ts';
import { exitCodeOf } from '../conformance/runner/suite-result.ts';
import { ask } from '../conformance/runner/run-suite.ts';
import type { CaseReport } from '../conformance/runner/run-case.ts';
import { questions } from '../conformance/cases/all-cases.ts';
import { loneSimulatedNode } from './rules.ts';

const ignoresLargeEntries: Mutation = { parts: hears((message) => (isLarge(message) ? null : message)) };
const sendsNoLargeEntries: Mutation = {
  parts: says((outgoing) => (isLarge(outgoing.message) ? null : outgoing)),
};
const neverCampaigns: Mutation = {
  parts: says((outgoing) => (outgoing.message.kind === 'vote-request' ? null : outgoing)),
};

function isLarge(message: Message): boolean {
  if (message.kind !== 'append') return false;
  return message.entries.some(({ payload }) => payload.kind === 'command' && payload.command.length > 10_000);
}

async function askAbout(mutation: Mutation, names: readonly string[], isBusy = false): Promise<CaseReport[]> {
  const open = loneSimulatedNode({ seed: 1, mutant: { name: 'wrong', ...mutation } });
  const asked: CaseReport[] = [];
  const asking = ask({
    questions: questions.filter(({ name }) => names.includes(name)),
    async open(settings) {
      const cluster = await open(settings);
      return isBusy
        ? Object.assign(cluster, { processorWaitMs: () => cluster.clock.nowNs() / 1e6 })
        : cluster;
    },
  });
  for await (const one of asking) asked.push(one);
  return asked;
}

const shortly = (asked: CaseReport): unknown => [
  asked.question.name,
  asked.outcome === 'broken' ? asked.rule : asked.outcome,
];

test('a follower that does not take a large value fails the question that needs one', async () => {
  const [asked] = await askAbout(ignoresLargeEntries, ['long-log-survives-restart']);
  expect(asked).toMatchObject({
    outcome: 'broken',
    rule: 'takes-entries',
    expected: 'n1 answers its leader n2',
  });
  expect(asked).toHaveProperty('seen', expect.stringContaining('the last that n1 said was "term'));
});

test('on a busy machine this proves nothing', async () => {
  const [asked] = await askAbout(ignoresLargeEntries, ['long-log-survives-restart'], true);
  expect(asked?.outcome).toBe('not-set-up');
});

test('a node whose commands the lab cannot learn is told so first, and asked what can be asked', async () => {
  const names = ['leads-and-commits', 'long-log-survives-restart', 'log-survives-restart'];
  expect((await askAbout(sendsNoLargeEntries, names)).map(shortly)).toEqual([
    ['leads-and-commits', 'leader-serves'],
    ['long-log-survives-restart', 'not-set-up'],
    ['log-survives-restart', 'kept'],
  ]);
});

test('a node that never leads is asked about votes', async () => {
  const answers = await askAbout(neverCampaigns, ['one-vote', 'applied-in-order', 'leads-and-commits']);
  expect(answers.map(shortly)).toEqual([
    ['leads-and-commits', 'voters-campaign'],
    ['one-vote', 'kept'],
    ['applied-in-order', 'not-set-up'],
  ]);
  expect(exitCodeOf(answers)).toBe(1);
});
