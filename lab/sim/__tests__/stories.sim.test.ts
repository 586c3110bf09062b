/**
 * Golden tests for the step-by-step explanations ("stories") that the lab writes for twelve failed runs. Each
 * explanation must be clear to a reader who knows the Raft paper but not this code. In six runs the nodes
 * print trace lines. The others provide only captured messages, or only statuses and client responses. The
 * `real-*` runs were recorded with real processes.
 */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { assertions } from '@raft-lab/node/core/assert.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { mutantNamed } from '../../support/mutants.ts';
import type { Judgement } from '../../check/verdict.ts';
import { valueAt } from '../../formats/recording/fields.ts';
import { entriesOf } from '../../formats/recording/values.ts';
import { reportedFields } from '../../explain/story/reported-fields.ts';
import { markSigns, type StoryStep, type Story } from '../../explain/story/story.ts';
import { storyLines } from '../../explain/story/story-lines.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { recorded } from '../../explain/story/testdata/recorded.ts';
import { simDefaults, type SimRunOptions } from '../sim-plan.ts';
import { simulate } from '../sim-run.ts';
import { timedScheduleOf } from '../testdata/timed-schedule.ts';

const testdata = join(import.meta.dirname, '../../explain/story/testdata');

// Turn off the reference node's assertions, because a user's node would not have them.
beforeAll(() => void (assertions.areOn = false));
afterAll(() => void (assertions.areOn = true));

async function simulated(
  name: string,
  seed: number,
  evidence: Partial<SimRunOptions> = {},
): Promise<Judgement> {
  const options = {
    ...simDefaults,
    seed,
    blackBox: true,
    schedule: timedScheduleOf(simDefaults.durationMs),
    ...evidence,
  };
  return (await simulate(options, mutantNamed(name))).judgement;
}

/** Formats what each node has reported by a step: its role, its term, its commit index and the end of its log. */
function nodesAt({ moment }: StoryStep, { facts }: Judgement): string {
  return reportedFields(facts, moment, [])
    .map(({ id, state, fields: { role, term, commitIndex, lastLogIndex, log } }) => {
      const last = lastLogIndex ?? valueAt(entriesOf(log).at(-1)?.[1], ['index']);
      const [termText, ...indexes] = [term, commitIndex, last].map((value) =>
        typeof value === 'number' ? value : '-',
      );
      return `${id} ${state === 'up' && typeof role === 'string' ? role : state} ${termText} ${indexes.join('/')}`;
    })
    .join(' | ');
}

function textOf(story: Story, judgement: Judgement): string {
  const { headline, steps, explanations } = storyLines(story, 'en');
  return [
    headline,
    '',
    ...steps.flatMap((step, at) => {
      const of = story.steps[at];
      return of === undefined
        ? []
        : [`${step}${of.mark === undefined ? '' : ` ${markSigns[of.mark]}`}`, `   ${nodesAt(of, judgement)}`];
    }),
    '',
    ...explanations.map(([heading, sentence]) => `${heading}: ${sentence}`),
    '',
  ].join('\n');
}

function chineseOf(story: Story): string[] {
  const { headline, steps, explanations } = storyLines(story, 'zh');
  return [headline, ...steps, ...explanations.flat()];
}

test.each([
  ['votes-for-any-log', () => simulated('votes-for-any-log', 1, { traced: true })],
  ['stale-reads', () => simulated('stale-reads', 1, { traced: true, rate: 200 })],
  ['never-truncates', () => simulated('never-truncates', 1, { traced: true })],
  ['never-flushes', () => simulated('never-flushes', 1, { traced: true })],
  ['real-early-ack', () => recorded('real-early-ack')],
  ['real-votes-twice', () => recorded('real-votes-twice')],
  ['elected-by-half', () => simulated('elected-by-half', 1, { captured: true })],
  ['early-ack', () => simulated('early-ack', 1, { captured: true })],
  ['commits-what-anyone-holds', () => simulated('commits-what-anyone-holds', 1)],
  ['applies-early', () => simulated('applies-early', 1)],
  ['real-forgets-all', () => recorded('real-forgets-all')],
  ['forgets-last-entry', () => simulated('forgets-last-entry', 1)],
] as const)('%s', async (name, run) => {
  const judgement = await run();
  const story = buildStory(judgement);
  if (story === undefined) throw new Error('expected a run that fails');
  expect(chineseOf(story).filter((line) => /[a-z]{2,} [a-z]{2,}/.test(line))).toEqual([]);
  expectGolden(textOf(story, judgement), join(testdata, `${name}.txt`));
});
