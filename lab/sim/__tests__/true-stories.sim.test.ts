/** Compares the stories of recorded seeds with their histories. */
import { expect, test } from '@jest/globals';
import { judge } from '../../check/verdict.ts';
import { RunBuilder, cutBetween } from '../../check/testdata/run-builder.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { contradictions } from '../../explain/story/testdata/contradictions.ts';
import { untranslated } from '../../explain/story/text.ts';
import { testStories } from '../testdata/true-stories-tests.ts';
import { seeds } from '../../support/testing/sampled.ts';

// Every third kind of run. With seed 15, a node exits while it restarts.
testStories(
  seeds(
    Array.from({ length: 12 }, (_, at) => 3 * at),
    72,
  ),
);

test.each([
  ['omits a heal', (text: string) => text.replace(/ until [\d.]+ s/, '')],
  ['names another node', (text: string) => text.replace('partitions n3', 'partitions n2')],
  ['omits a fault', (text: string) => text.replace(/^The lab.*/, '')],
])('the check notices a story that %s', (_, change) => {
  const cut = { kind: 'partition', shape: 'isolate', target: 'n3', cut: 'close' } as const;
  const facts = new RunBuilder()
    .allUp(1)
    .phase(2, 'faults')
    .step(100, 1_000, 'cut', cut, { nodes: ['n3'], rules: cutBetween(['n3'], ['n1', 'n2']) })
    .write('one', { process: 0, from: 500, to: 510 })
    .read(null, { process: 1, from: 2_000, to: 2_010, node: 'n3' })
    .build();
  const story = buildStory(judge(facts));
  if (story === undefined) throw new Error('expected a run that fails');
  const steps = story.steps.map((step) => ({ ...step, sentence: untranslated(change(step.sentence.en)) }));
  expect(contradictions(story, facts)).toEqual([]);
  expect(contradictions({ ...story, steps }, facts)).not.toEqual([]);
});
