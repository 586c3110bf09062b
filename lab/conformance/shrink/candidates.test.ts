import { expect, test } from '@jest/globals';
import type { CapturedExchange } from './steps-of-messages.ts';
import { candidatesOf, stepCandidatesOf } from './candidates.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import { createReproducer, reproducerSchema } from '../reproducer/reproducer.ts';
import type { FailedRun } from './failed-run.ts';

const voters = ['n1', 'n2', 'n3'];

test('a window at the end of the run starts with the earlier election of the node', () => {
  const elected = [voteFor('n1', 'n2', 1), voteFor('n1', 'n3', 1)];
  const later = Array.from({ length: 20 }, (_, at) => voteFor(at % 2 === 0 ? 'n2' : 'n3', 'n1', 2 + at));
  const [first] = stepCandidatesOf(runOf([...elected, ...later]));
  expect(first?.steps.slice(0, 3)).toEqual([
    { do: 'elect', by: ['n2', 'n3'] },
    { do: 'write', key: 'x' },
    { do: 'ask', peer: 'n3' },
  ]);
});

test('a stale read is reproduced behind a partition, so that it does not depend on timing', () => {
  const read = { f: 'read', key: 'x4', outcome: 'ok', startNs: 5, invoke: { index: 0, node: 'n1' } };
  const run = runOf([voteFor('n2', 'n1', 1)]);
  const failed = { ...run, proof: new Set([0]), facts: { ...run.facts, operations: [read] } } as unknown;
  const [first] = stepCandidatesOf(failed as FailedRun);
  expect(first?.steps).toEqual([
    { do: 'ask', peer: 'n2' },
    { do: 'connect', to: [] },
    { do: 'append', writes: 2, peers: 'all' },
    { do: 'read', key: 'x' },
  ]);
});

test('a membership change is also tried without leaving the joint configuration', () => {
  const configurations = [
    { voters: ['n1', 'n2'], learners: [], joint: { outgoing: voters } },
    { voters: ['n1', 'n2'], learners: [], joint: null },
  ];
  const configurationChanges = configurations.map((configuration, at): CapturedExchange => ({
    from: 'n2',
    to: 'n1',
    timeNs: at,
    responses: [],
    request: {
      type: 'AppendEntries',
      term: 1,
      prevLogIndex: at,
      prevLogTerm: 1,
      leaderCommit: 0,
      entries: [{ term: 1, configuration }],
    },
  }));
  const tried = stepCandidatesOf(runOf(configurationChanges)).map(({ steps }) =>
    steps.flatMap((step) => (step.do === 'members' ? [step.half ?? false] : [])),
  );
  expect(tried).toContainEqual([true, false]);
  expect(tried).toContainEqual([true]);
});

test('the test cases of the main violation come first, then related ones, then steps, then unrelated ones', () => {
  const run: FailedRun = {
    ...runOf([voteFor('n2', 'n1', 1)]),
    violations: ['log-remembered', 'one-vote-a-term', 'snapshot-remembered'],
  };
  const kinds = candidatesOf(run)
    .filter(({ length }) => length > 0)
    .map((group) => [
      ...new Set(
        group.map(({ steps: [first] }) => (first?.do === 'question' ? caseNamed(first.name).rule : 'steps')),
      ),
    ]);
  expect(kinds).toEqual([['log-remembered'], ['snapshot-remembered'], ['steps'], ['one-vote-a-term']]);
});

test('if no test case is about the violation, all of them are tried after the steps', () => {
  const groups = candidatesOf({ ...runOf([voteFor('n2', 'n1', 1)]), violations: ['runs-on'] });
  expect(groups.map((group) => group.length > 0)).toEqual([false, false, false, false, true, true, true]);
});

test('a test case with learners is tried only after those that need no optional feature', () => {
  const groups = candidatesOf({ ...runOf([]), violations: ['reads-need-round'] });
  const groupOf = (name: string): number =>
    groups.findIndex((group) =>
      group.some(({ steps: [first] }) => first?.do === 'question' && first.name === name),
    );
  expect(['read-confirms-leadership', 'learners-confirm-nothing'].map(groupOf)).toEqual([0, 1]);
});

test('a long run has a bounded number of candidates', () => {
  const votes = Array.from({ length: 2_000 }, (_, at) =>
    voteFor(Math.sin(at * at) > 0 ? 'n2' : 'n3', 'n1', 1 + at),
  );
  expect(stepCandidatesOf(runOf(votes)).length).toBeLessThanOrEqual(75);
});

test('a run with more voters than the harness has nodes gives valid reproducers', () => {
  const run = runOf([voteFor('n2', 'n1', 1)]);
  const plan = { ...run.facts.plan, voters: Array.from({ length: 7 }, (_, at) => `n${at + 1}`) };
  const candidates = stepCandidatesOf({ ...run, facts: { ...run.facts, plan } });
  expect(candidates.length).toBeGreaterThan(0);
  for (const candidate of candidates)
    expect(
      reproducerSchema.safeParse(createReproducer({ ...candidate, mistake: 'answers', seen: '' })).error,
    ).toBeUndefined();
});

function runOf(exchanges: readonly CapturedExchange[]): FailedRun {
  return {
    facts: { plan: { voters }, history: [], operations: [], features: new Set(['membership', 'joint']) },
    exchanges,
    untilNs: Infinity,
    proof: new Set(),
    suspects: ['n1'],
  } as unknown as FailedRun;
}

function voteFor(from: string, to: string, term: number): CapturedExchange {
  const responses = [{ timeNs: term, response: { term, voteGranted: true } }];
  const request = { type: 'RequestVote', term, lastLogIndex: 0, lastLogTerm: 0 } as const;
  return { from, to, timeNs: term, responses, request };
}
