/** Produces the report of a failed run in the simulator, for the site and for the README's picture. */
import { assertions } from '@raft-lab/node/core/assert.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { renderHtml } from '../../lab/results/report/html.ts';
import { renderResults } from '../../lab/results/report/results.ts';
import type { RunInfo } from '../../lab/results/report/run-info.ts';
import { simDefaults } from '../../lab/sim/sim-plan.ts';
import { simulate } from '../../lab/sim/sim-run.ts';
import { buildStory } from '../../lab/explain/story/build-story.ts';

const seedsMax = 20;

interface SampleReport {
  readonly html: string;
  readonly headline: string;
  /** Undefined if the evidence proves no rule. */
  readonly correctBehaviour: string | undefined;
}

/** Simulates a mutant with one seed after another, until a run fails. */
export async function sampleReport(name: string): Promise<SampleReport> {
  // The reference node's assertions would crash the mutant before the lab detects its bug.
  assertions.areOn = false;
  const mutant = mutantNamed(name);
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const options = { ...simDefaults, seed, blackBox: true, traced: true };
    const { judgement, virtualSeconds } = await simulate(options, mutant);
    const story = buildStory(judgement);
    if (story === undefined) continue;
    const info: RunInfo = {
      runId: name,
      cluster: 'sim',
      node: `the reference node, which ${mutant.does}`,
      directory: 'store/latest',
      durationsMs: { start: 0, run: Math.round(virtualSeconds * 1_000), check: 0 },
      command: './raft-lab',
      replay: `./raft-lab test --mutant ${name} --seed ${seed} --rate ${simDefaults.rate}`,
    };
    return {
      html: renderHtml(judgement, renderResults(judgement, info), info),
      headline: story.headline.en,
      correctBehaviour: story.correctBehaviour?.en,
    };
  }
  throw new Error(`none of ${seedsMax} runs of the mutant ${name} failed`);
}
