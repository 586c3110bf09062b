/**
 * Runs scenario steps in virtual time. Each mutant must violate the expected rule, and a correct node must
 * pass every sequence of steps.
 */
import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import type { Cluster } from '../../cluster/cluster.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { simulatedSingleNode } from '../../sim/conformance.ts';
import { bugReports } from '../../sim/testdata/bug-reports/bug-reports.ts';
import { rejectsConflicts } from '../../sim/testdata/course-bugs.ts';
import type { CheckName } from '../harness/outcome.ts';
import { replayOn } from '../reproducer/replay.ts';
import type { CaseResult } from '../fixture/case-result.ts';
import { CaseFixture } from '../fixture/case-fixture.ts';
import { stepsCase } from './steps-case.ts';
import type { ReproducerStep } from './steps.ts';

const all = ['n2', 'n3', 'n4', 'n5'];
const write = (peers: 'all' | 'most' | 'one' | 'none', writes = 1): ReproducerStep => ({
  do: 'append',
  writes,
  peers,
});

const bugs: readonly [mutant: string, rule: CheckName, steps: readonly ReproducerStep[]][] = [
  ['votes-for-any-log', 'votes-for-newer-logs', [write('most'), { do: 'ask', peer: 'n5' }]],
  [
    'votes-twice',
    'one-vote-a-term',
    [
      { do: 'ask', peer: 'n2' },
      { do: 'ask', peer: 'n3', term: 'same' },
    ],
  ],
  ['forgets-log', 'log-remembered', [write('all'), { do: 'restart' }]],
  ['elected-by-half', 'elected-by-quorum', [{ do: 'elect', by: ['n3'] }]],
  ['applies-last-only', 'answers', [write('all', 2)]],
  [
    'never-truncates',
    'log-matching',
    [
      { do: 'connect', to: ['n2'] },
      write('none'),
      { do: 'connect', to: all },
      { do: 'lead', peer: 'n3' },
      write('all'),
    ],
  ],
  [
    'stale-reads',
    'answers',
    [{ do: 'elect', by: ['n3', 'n5'] }, { do: 'connect', to: [] }, write('all'), { do: 'read', key: 'x' }],
  ],
  [
    'stale-reads',
    'answers',
    // There are four voters, so the three peers form a quorum only if all of them take part.
    [
      { do: 'members', voters: ['n1', 'n2', 'n3', 'n5'], learners: ['n4'] },
      { do: 'elect', by: ['n3', 'n5'] },
      { do: 'connect', to: [] },
      write('most'),
      { do: 'read', key: 'x' },
    ],
  ],
  [
    'reads-at-followers',
    'answers',
    [write('all'), { do: 'connect', to: [] }, write('all'), { do: 'read', key: 'x' }],
  ],
  [
    'applies-twice',
    'answers',
    [
      { do: 'elect', by: all },
      { do: 'write', key: 'x' },
      { do: 'write', key: 'x' },
      { do: 'retry', back: 1 },
      { do: 'read', key: 'x' },
    ],
  ],
  [
    'early-ack',
    'answered-when-committed',
    [
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'connect', to: [] },
      { do: 'write', key: 'x' },
    ],
  ],
  [
    'leads-until-next-write',
    'runs-on',
    [
      { do: 'elect', by: all },
      { do: 'write', key: 'x' },
      { do: 'connect', to: [], hears: ['n2'] },
      { do: 'lead', peer: 'n2' },
      { do: 'write', key: 'y' },
    ],
  ],
  ['counts-pre-votes', 'elected-by-quorum', [{ do: 'elect', by: [], late: ['n4', 'n5'] }]],
  [
    'counts-old-votes',
    'elected-by-quorum',
    [
      { do: 'elect', by: ['n3'], late: ['n3'] },
      { do: 'elect', by: ['n2'] },
    ],
  ],
  [
    'compares-logs-by-length',
    'votes-for-newer-logs',
    [
      { do: 'connect', to: [] },
      write('none', 3),
      { do: 'connect', to: all },
      { do: 'lead', peer: 'n3' },
      write('most'),
      { do: 'ask', peer: 'n2' },
    ],
  ],
  [
    'installs-without-restoring',
    'answers',
    // The snapshot contains the sessions of earlier clients. This write also checks that the lab's new client
    // does not reuse one of those sessions.
    [{ do: 'behind' }, { do: 'elect', by: ['n2', 'n3'] }, { do: 'write', key: 'x' }],
  ],
  ['installs-old-snapshots', 'runs-on', [{ do: 'behind' }, write('all', 2), { do: 'install' }]],
  [
    'elected-by-union',
    'elected-by-quorum',
    [
      { do: 'members', voters: ['n1', 'n2', 'n3'], half: true },
      { do: 'elect', by: ['n4', 'n5'] },
    ],
  ],
  [
    'commits-with-learners',
    'committed-on-quorum',
    [
      { do: 'members', voters: ['n1', 'n2', 'n3', 'n4'], learners: ['n5'] },
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'connect', to: ['n2', 'n5'] },
      { do: 'write', key: 'x' },
    ],
  ],
  [
    'removed-leader-stays',
    'removed-leader-leaves',
    [
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'members', voters: all },
    ],
  ],
  [
    'swaps-voters-at-once',
    'quorums-intersect',
    [
      { do: 'elect', by: ['n2', 'n3'] },
      { do: 'members', voters: ['n1', 'n2', 'n6'] },
    ],
  ],
  ['stays-joint', 'joint-ends', [{ do: 'members', voters: ['n1', 'n2', 'n3'], half: true }]],
  [
    'begins-with-first-configuration',
    'log-matching',
    [{ do: 'members', voters: ['n1', 'n2', 'n3', 'n4'] }, write('all', 9), { do: 'restart' }],
  ],
];

const scenarioOf = (steps: readonly ReproducerStep[]) => ({ voters: 5, snapshotEntries: 8, steps });

async function run(steps: readonly ReproducerStep[], mutant?: string): Promise<CaseResult<CheckName>> {
  const parts = mutant === undefined ? {} : (bugReports[mutant] ?? mutantNamed(mutant));
  const node = { seed: 1, mutant: mutant === undefined ? undefined : { ...parts, name: mutant } };
  await using fixture = new CaseFixture({ open: simulatedSingleNode(node) });
  return await fixture.run(stepsCase(scenarioOf(steps)), { confirms: false });
}

test.each(bugs)('%s violates %s', async (mutant, rule, steps) => {
  expect(await run(steps, mutant)).toMatchObject({ outcome: 'failed', rule });
  expect(labelOf(await run(steps))).toBe('passed');
});

test('a follower that rejects a conflicting entry forever fails, although its log is intact', async () => {
  const steps: ReproducerStep[] = [write('none'), { do: 'lead', peer: 'n3' }, write('all')];
  await using fixture = new CaseFixture({
    open: simulatedSingleNode({ seed: 1, mutant: { name: 'stuck', parts: rejectsConflicts } }),
  });
  const result = await fixture.run(stepsCase(scenarioOf(steps)), { confirms: false });
  expect(result).toMatchObject({ outcome: 'failed', rule: 'takes-entries' });
});

test('the transcript ends with the stale read', async () => {
  const [, , steps] = bugs.find(([mutant]) => mutant === 'stale-reads') ?? [];
  const [{ transcript }] = (await run(steps ?? [], 'stale-reads')).evidence;
  const requests = transcript.filter(({ from }) => from === 'client').map(({ says }) => says);
  expect(requests).toEqual(['GET x']);
});

/** Sequences such as those in the reproducers that earlier releases found by fuzzing. */
const randomSteps = readFileSync(new URL('testdata/random-steps.jsonl', import.meta.url), 'utf8');

test.each(randomSteps.trim().split('\n'))('a correct node passes the random sequence %#', async (line) => {
  expect(labelOf(await run(JSON.parse(line) as ReproducerStep[]))).toBe('passed');
});

test('a step that needs a missing feature is skipped by the fixture, and is a usage error in a replay', async () => {
  const open = simulatedSingleNode({ seed: 1, wrapCluster: withoutIdempotency });
  const scenario = scenarioOf([
    { do: 'write', key: 'x' },
    { do: 'retry', back: 0 },
  ]);
  await using fixture = new CaseFixture({ open });
  expect(await fixture.run(stepsCase(scenario))).toMatchObject({ outcome: 'skipped', cause: 'feature' });
  await expect(replayOn({ open }, scenario)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(/\b2\b.*"retry".*idempotency/),
  });
});

test.each([1_200, 5_000])('a node that needs %i ms for an append still shows its lost log', async (ms) => {
  const testCase = stepsCase(scenarioOf([write('all'), { do: 'restart' }]));
  const open = simulatedSingleNode({ seed: 1, mutant: mutantNamed('forgets-log') });
  await using fixture = new CaseFixture({ open });
  const result = await fixture.run({
    ...testCase,
    async run(harness) {
      await harness.cluster.pause('n1');
      const resumed = harness.time.wait(ms).then(() => harness.cluster.resume('n1'));
      await Promise.all([resumed, testCase.run(harness)]);
    },
  });
  expect(result).toMatchObject({ outcome: 'failed' });
});

test.each([
  [12, 'failed'],
  [Infinity, 'inconclusive'],
])('a replay in which the first %d kills meet a stall of the lab ends as %s', async (spoiled, outcome) => {
  const stalls = { stalledMs: 0 };
  let kills = 0;
  const wrapCluster = (cluster: Cluster): Cluster => {
    const kill = cluster.kill.bind(cluster);
    cluster.kill = (...args) => {
      if ((kills += 1) <= spoiled) stalls.stalledMs += 200;
      return kill(...args);
    };
    return cluster;
  };
  const open = simulatedSingleNode({ seed: 1, mutant: mutantNamed('forgets-log'), wrapCluster });
  const scenario = scenarioOf([write('all'), { do: 'restart' }]);
  expect(await replayOn({ open, stalls }, scenario, { times: 1 })).toMatchObject({ outcome });
});

function withoutIdempotency(cluster: Cluster): Cluster {
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (node, via) => ({
    async send(request) {
      const response = await endpoint(node, via).send(request);
      return { ...response, body: response.body.replace('"idempotency",', '') };
    },
  });
  return cluster;
}
