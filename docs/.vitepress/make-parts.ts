/**
 * Builds the generated content of the site: the playground, example failure reports for well-known bugs, and
 * the list of these reports.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { assertions } from '@raft-lab/node/core/assert.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { playgroundPage } from '../../lab/sim/playground/build-page.ts';
import { renderHtml } from '../../lab/results/report/html.ts';
import { renderResults } from '../../lab/results/report/results.ts';
import type { RunInfo } from '../../lab/results/report/run-info.ts';
import { simDefaults } from '../../lab/sim/sim-plan.ts';
import { simulate } from '../../lab/sim/sim-run.ts';
import { buildStory } from '../../lab/results/story/build-story.ts';

/** Mutants whose `source` names a real project that had the same bug. */
const knownBugs = ['stale-reads', 'never-truncates', 'forgets-term', 'votes-twice'];
const seedsMax = 20;

/**
 * The output folder, which the site's configuration reads. Its subfolder `files` is copied into the site
 * unchanged.
 */
const folder = join(import.meta.dirname, '../../.cache/site');

async function write(name: string, text: string): Promise<void> {
  const file = join(folder, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

/**
 * Simulates the mutant with one seed after another, until a run fails and the lab identifies the violated
 * Raft rule. Writes that run's HTML report, and returns a Markdown list item that links to it.
 */
async function writeReport(name: string): Promise<string> {
  const mutant = mutantNamed(name);
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const options = { ...simDefaults, seed, blackBox: true, traced: true };
    const { judgement, virtualSeconds } = await simulate(options, mutant);
    const info: RunInfo = {
      runId: name,
      cluster: 'sim',
      node: `the reference node, which ${mutant.does}`,
      directory: 'store/latest',
      durationsMs: { start: 0, run: Math.round(virtualSeconds * 1_000), check: 0 },
      command: './raft-lab',
      replay: `./raft-lab test --mutant ${name} --seed ${seed} --rate ${simDefaults.rate}`,
    };
    const story = buildStory(judgement);
    if (story?.correctBehaviour === undefined) continue;
    await write(
      `files/docs/reports/${name}.html`,
      renderHtml(judgement, renderResults(judgement, info), info),
    );
    const link = `[A node that ${mutant.does}](reports/${name}.html){target="_self"}`;
    return [`- ${link} (${mutant.source})`, story.headline.en, story.correctBehaviour.en].join('\\\n  ');
  }
  throw new Error(`none of ${seedsMax} runs of the mutant ${name} reported a violated Raft rule`);
}

await write('files/docs/playground/index.html', await playgroundPage('../*.html'));
// Disables the reference node's assertions, which would crash the mutant before the lab detects its bug.
assertions.areOn = false;
const items: string[] = [];
for (const name of knownBugs) items.push(await writeReport(name));
await write('reports.md', `${items.join('\n')}\n`);
