/** Tests that a check never passes without evidence. This applies to every property and every sub-check. */
import { describe, expect, test } from '@jest/globals';
import { features } from '../formats/plan/features.ts';
import { RunBuilder } from './testdata/run-builder.ts';
import { judge, propertyNames, type Judgement } from './verdict.ts';

const plan = { coverage: [{ name: 'operations-ok', atLeast: 1 }] };
const started = () => new RunBuilder(plan).phase(0, 'start').allUp(10).phase(100, 'faults');

/**
 * Builds a run that reaches its end and whose nodes respond to `GET /status`, but in which no client request
 * has a known outcome.
 */
function starved(): RunBuilder {
  const run = started().phase(4_000, 'heal').phase(4_100, 'recover').phase(5_000, 'stop');
  for (let ms = 200; ms < 5_000; ms += 400) {
    run.write(`v${ms}`, { process: ms, from: ms, to: ms + 300, outcome: 'info' });
    for (const node of run.plan.nodes)
      run.status(ms, node, {
        features: [...features],
        commitIndex: 0,
        appliedIndex: 0,
        snapshotIndex: 0,
        appliedHash: 'empty',
      });
  }
  return run
    .change(300, 2_300, { from: run.plan.nodes, to: ['n1', 'n2'], outcome: 'info' })
    .observe(4_900, { f: 'usage', value: { peerBytesSent: { n1: 0, n2: 0, n3: 0 }, diskBytes: {} } });
}

const judged = (run: RunBuilder): Judgement => judge({ ...run.build(), messages: [{ time: 0, beats: 3 }] });
const passed = ({ properties }: Judgement) => properties.filter((result) => result.outcome === 'passed');

describe.each<[string, RunBuilder, Record<string, Record<string, number>>]>([
  ['an empty run', new RunBuilder(plan), {}],
  ['a run that started no node', new RunBuilder(plan).phase(0, 'start'), { lab: { events: 1 } }],
  ['a run whose nodes only started', started(), { alive: { starts: 3 }, lab: { events: 5 } }],
  [
    'a starved run',
    starved(),
    {
      alive: { starts: 3 },
      answers: { statuses: 36 },
      'status-promises': { 'status pairs': 33 },
      lab: { events: 71 },
    },
  ],
])('%s', (_, run, examined) => {
  const judgement = judged(run);

  test('is inconclusive', () => {
    expect(judgement).toMatchObject({ verdict: 'undecided', exitCode: 3 });
  });

  test.each(propertyNames)('passes %s only if the run contains evidence for it', (name) => {
    expect(passed(judgement).find((result) => result.name === name)?.examined ?? 'no pass').toEqual(
      examined[name] ?? 'no pass',
    );
  });

  test('has a reason and a remedy for every skip', () => {
    expect(judgement.skipped.length).toBeGreaterThan(0);
    expect(judgement.skipped.filter(({ reason, remedy }) => reason === '' || remedy === '')).toEqual([]);
  });
});

test('a starved run lists the sub-checks that its passes do not cover', () => {
  expect(passed(judged(starved())).flatMap(({ skipped = [] }) => skipped.map(({ name }) => name))).toEqual([
    'answers/registers',
    'status-promises/one-leader',
    'status-promises/removed-leader',
    'status-promises/equal-hashes',
    'status-promises/equal-configurations',
    'status-promises/known-configuration',
    'status-promises/reaches-commit',
  ]);
});

test('a successful change covers only the membership checks that it exercises', () => {
  const run = started().change(200, 300, { from: ['n1', 'n2', 'n3'], to: ['n1', 'n2'] });
  const result = passed(judged(run)).find(({ name }) => name === 'membership');
  expect(result?.examined).toEqual({ grants: 1, changes: 1 });
  expect(result?.skipped?.map(({ name }) => name)).toEqual([
    'membership/refused-stays-refused',
    'membership/catch-up-before-vote',
    'membership/new-voters-apply',
    'membership/non-members',
  ]);
});

test.each([
  ['only writes', started().write('a', { process: 0, from: 200, to: 210 })],
  ['only reads of empty registers', started().read(null, { process: 0, from: 200, to: 210 })],
])('a history with %s is inconclusive for linearizability', (_, run) => {
  expect(judged(run).properties[0]).toMatchObject({ name: 'linearizable', outcome: 'inconclusive' });
});

test('one served operation does not show that a majority was available for the whole time', () => {
  const run = started().write('a', { process: 0, from: 200, to: 210 }).phase(20_000, 'heal');
  expect(judged(run).notJudged).toContainEqual(
    expect.objectContaining({ name: 'available', cause: 'no-evidence' }),
  );
});
