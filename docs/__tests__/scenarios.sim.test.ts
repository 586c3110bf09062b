/** Runs the manual's scenarios in virtual time, on a correct node whose followers do not forward. */
import { expect, test } from '@jest/globals';
import { scenarioOutcomes, type ScenarioOutcome } from '../../lab/check/facts/scenarios.ts';
import { scenarioPlan } from '../../lab/formats/plan/scenario/scenario-file.ts';
import { withVariants } from '../../lab/sim/reference/changed-node.ts';
import { generateSimRun, simDefaults } from '../../lab/sim/sim-plan.ts';
import { simulateReference } from '../../lab/sim/sim-run.ts';
import { everyPage, fencesIn } from './testing/markdown.ts';

const setup = generateSimRun({ ...simDefaults, seed: 1, rate: 30, isDefaultRun: true });

async function play(text: string): Promise<{ verdict: string } & Partial<ScenarioOutcome>> {
  const plan = scenarioPlan(text, 'a.scenario', setup.plan);
  const { verdict, history } = await simulateReference(withVariants(['only-leader-serves']), {
    ...setup,
    plan,
  });
  return { verdict, ...scenarioOutcomes({ plan, history })[0] };
}

/** A scenario with separate clocks has no line `nodes`, and its operations name no nodes. */
const shown = everyPage()
  .filter((page) => !page.startsWith('zh/'))
  .flatMap(fencesIn)
  .filter(({ language, text }) => language === 'text' && /^nodes \d+$/m.test(text));

test('the manual has scenarios with a line that names several nodes', () => {
  expect(shown.filter(({ text }) => /^write .* at others$/m.test(text))).not.toEqual([]);
});

test.each(shown)('$file:$line passes', async ({ text }) => {
  expect(await play(text)).toMatchObject({ verdict: 'pass', outcome: 'reached' });
});

test.each([
  'write x at followers\nread x at followers',
  'write x at all\nread x at all',
  'let a = follower\nlet b = follower\nisolate a\nwrite x at b leader\nheal\nread x at a b',
  'let others = followers\nkill leader\nwrite x at others\nread x at others',
  'let others = followers\npause leader\nwrite x at others\nresume\nread x at all',
])('%j passes', async (text) => {
  expect(await play(`nodes 3\n${text}`)).toMatchObject({ verdict: 'pass', outcome: 'reached' });
});

test.each([
  ['write x at n1 within 2s', /^no write succeeded at n1 in 2 s$/],
  ['write x at all within 2s', /^the write succeeded at n[23], but not at n1 in 2 s$/],
  ['read x at n1 n2 within 2s', /^the read succeeded at n[23], but not at n1 in 2 s$/],
])('if n1 is cut off, "%s" says where it succeeded, and where not', async (line, reason) => {
  expect(await play(`nodes 3\nelect n2\nisolate n1\n${line}`)).toMatchObject({
    outcome: 'missed',
    reason: expect.stringMatching(reason),
  });
});
