/** Compares the stories of recorded seeds with their histories. */
import { expect, test } from '@jest/globals';
import { type Judgement, judge } from '../../check/verdict.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { contradictions } from '../../explain/story/testdata/contradictions.ts';
import type { Story, StoryStep } from '../../explain/story/story.ts';
import { renderFailure } from '../../results/report/render-failure.ts';
import { runFailure } from '../../results/report/run-failure.ts';
import { smallRunInfo } from '../../results/report/testdata/small-run.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { shrunkHeader } from '../../formats/plan/scenario/shrunk.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { simDefaults } from '../sim-plan.ts';
import { simulate } from '../sim-run.ts';
import { RunBuilder, cutBetween } from '../../check/testdata/run-builder.ts';
import { untranslated } from '../../explain/story/text.ts';
import { seeds } from '../../support/testing/sampled.ts';

const mutants = [
  'stale-reads',
  'early-ack',
  'forgets-log',
  'never-flushes',
  'votes-for-any-log',
  'never-truncates',
  'empty-snapshots',
  'forgets-snapshot',
  'never-rejects',
];
const kindsOfRun = mutants.flatMap((mutant) =>
  [false, true].flatMap((traced) => [false, true].map((blackBox) => ({ mutant, traced, blackBox }))),
);

/** Any run can be presented as a shrunk one, whose story has all its faults. */
function asShrunk({ facts, ...judgement }: Judgement): Judgement {
  const { scenarios } = scenarioPlan(`${shrunkHeader}\nsleep 1s`, 'failed.scenario', facts.plan);
  return { ...judgement, facts: { ...facts, plan: { ...facts.plan, scenarios } } };
}

/** Returns the evidence, and the crashes and cuts between a client's operations, that the shortest screen lacks. */
function omittedOnScreen(judgement: Judgement, story: Story): string[] {
  const screen = runFailure(judgement, smallRunInfo);
  const text = renderFailure(screen, { lines: 0 }).replaceAll(/\s+/g, ' ');
  const isShown = ({ sentence }: StoryStep): boolean => text.includes(sentence.en);
  const { plan } = judgement.facts;
  const concernsAll = story.key !== undefined && plan.nodes.length === plan.voters.length;
  return [
    ...story.steps.filter((step) => step.isEvidence && !isShown(step)).map(({ sentence }) => sentence.en),
    ...(concernsAll ? contradictions({ ...story, steps: story.steps.filter(isShown) }, judgement.facts) : []),
  ];
}

/** Consecutive seeds take the kinds of run in turn. */
function testStories(seeds: readonly number[]): void {
  test('no story contradicts its history, or hides a fault of its time, and no screen cuts the proof', async () => {
    let told = 0;
    for (const seed of seeds) {
      const { mutant = '', ...options } = kindsOfRun[seed % kindsOfRun.length] ?? {};
      const { judgement } = await simulate({ ...simDefaults, ...options, seed }, mutantNamed(mutant));
      for (const shown of [judgement, asShrunk(judgement)]) {
        const story = buildStory(shown);
        if (story === undefined) continue;
        told += 1;
        expect({ seed, contradictions: contradictions(story, judgement.facts) }).toEqual({
          seed,
          contradictions: [],
        });
        expect({ seed, omitted: omittedOnScreen(shown, story) }).toEqual({ seed, omitted: [] });
      }
    }
    expect(told).toBeGreaterThan(seeds.length);
  });
}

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
