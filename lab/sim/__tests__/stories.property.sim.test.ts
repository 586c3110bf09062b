import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { type Judgement, judge } from '../../check/verdict.ts';
import { RunBuilder, cutBetween } from '../../check/testdata/run-builder.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { contradictions } from '../../explain/story/testdata/contradictions.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { shrunkHeader } from '../../formats/plan/scenario/shrunk.ts';
import { simDefaults } from '../sim-plan.ts';
import { simulate } from '../sim-run.ts';
import { untranslated } from '../../explain/story/text.ts';

const runs = fc.record({
  mutant: fc.constantFrom(
    'stale-reads',
    'early-ack',
    'forgets-log',
    'never-flushes',
    'votes-for-any-log',
    'never-truncates',
    'empty-snapshots',
    'forgets-snapshot',
    'never-rejects',
  ),
  seed: fc.nat(),
  blackBox: fc.boolean(),
  traced: fc.boolean(),
  isShrunk: fc.boolean(),
});

/** Any run can be presented as a shrunk one, whose story has all its faults. */
function asShrunk({ facts, ...judgement }: Judgement): Judgement {
  const { scenarios } = scenarioPlan(`${shrunkHeader}\nsleep 1s`, 'failed.scenario', facts.plan);
  return { ...judgement, facts: { ...facts, plan: { ...facts.plan, scenarios } } };
}

test('no story contradicts its history, or hides a fault of its time', async () => {
  await fc.assert(
    fc.asyncProperty(runs, async ({ mutant, isShrunk, ...options }) => {
      const { judgement } = await simulate({ ...simDefaults, ...options }, mutantNamed(mutant));
      const story = buildStory(isShrunk ? asShrunk(judgement) : judgement);
      fc.pre(story !== undefined);
      expect(contradictions(story, judgement.facts)).toEqual([]);
    }),
    { numRuns: 20, endOnFailure: true },
  );
});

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
