import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { buildStory } from './build-story.ts';

const shared = { term: 1, commitIndex: 50, appliedIndex: 50, lastLogIndex: 99, snapshotIndex: 10 };
const configuration = { configIndex: 20, voters: ['n1', 'n2', 'n3'], learners: [] };

test.each([
  ['snapshotIndex', { snapshotIndex: 47 }, { snapshotIndex: 31 }, [/47/, /31/]],
  ['commitIndex', { commitIndex: 77 }, { commitIndex: 66 }, [/77/, /66/]],
  ['appliedIndex', { appliedIndex: 47 }, { appliedIndex: 31 }, [/47/, /31/]],
  ['lastLogIndex', { commitIndex: 77 }, { commitIndex: 77, lastLogIndex: 66 }, [/77.*66/]],
  ['voters', configuration, { ...configuration, voters: ['n1', 'n2', 'n4'] }, [/n3/, /n4/]],
  ['learners', configuration, { ...configuration, learners: ['n5'] }, [/n3/, /n5/]],
])('the steps of a violation of %s quote the values that prove it', (_, before, after, values) => {
  const run = new RunBuilder()
    .allUp(1)
    .status(10, 'n1', { ...shared, ...before })
    .status(20, 'n1', { ...shared, ...after });
  const steps = buildStory(judge(run.build()))?.steps.filter(({ mark }) => mark === 'symptom') ?? [];
  const expected = values.map((value) => expect.stringMatching(value));
  expect(steps.map(({ sentence }) => sentence.en)).toEqual(expected);
  expect(steps.map(({ sentence }) => sentence.zh)).toEqual(expected);
});

test('a rejected membership change that took effect shows the rejection before the status', () => {
  const voters = ['n1', 'n2'];
  const run = new RunBuilder()
    .allUp(1)
    .status(2, 'n1', { features: ['membership'] })
    .change(200, 300, { at: 'n2', from: configuration.voters, to: voters, outcome: 'fail' })
    .status(400, 'n1', { ...shared, ...configuration, voters });
  const steps = buildStory(judge(run.build()))?.steps.filter(({ isEvidence }) => isEvidence);
  expect(steps).toMatchObject([
    { atNs: 300e6, isKey: true, sentence: { en: expect.stringMatching(/^n2 .*n1.*n2/) } },
    { atNs: 400e6, isKey: true, sentence: { en: expect.stringMatching(/^n1 .*20.*n1.*n2/) } },
  ]);
});
