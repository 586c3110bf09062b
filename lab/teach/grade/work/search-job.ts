/** Runs the stage `search` for a part, and stores the first run with each kind of failure. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isRaftRule } from '../../../check/rules/rules.ts';
import { outcomeOf } from '../../../stages/result.ts';
import type { Search } from '../../../stages/search/search.ts';
import { emptyTally } from '../../../stages/search/tally.ts';
import { selectionStage } from '../../stages/selection-stage.ts';
import { selectionOf } from '../../stages/selection.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { violationsOf, worstFindings } from './judge-item.ts';
import { notSimulable } from './graded-testbed.ts';
import {
  asOneFailure,
  clockFields,
  inconclusiveOutcome,
  noEvidence,
  type JobOutcome,
} from './job-outcome.ts';
import { explained } from './plan-job.ts';
import type { GradingSearchTask } from './task.ts';
import { SimulationError } from '../../../sim/simulator/simulation-error.ts';

/** About twice what a typical solution needs. A wasteful one gets fewer seeds. */
const workPerSeed = 1e8;

export async function runSearchJob(
  testbed: SimTestbed,
  context: StageContext,
  task: GradingSearchTask,
): Promise<JobOutcome> {
  const {
    search: { seeds, clusterRuns: _, ...shape },
    run,
    replay,
  } = task;
  const folder = join(context.out, run);
  await rm(folder, { recursive: true, force: true });
  const search: Search = {
    seeds,
    workMax: seeds * workPerSeed,
    shape,
    folder,
    replay,
    // A submission that is graded in real time has the stage `cluster` instead.
    isOptional: true,
    shrink: false,
    ignoredRules: task.ignoredRules.filter(isRaftRule),
    // All seeds run even after a failure, which could otherwise hide a worse one and raise the grade.
    kindOf: (failed) => JSON.stringify(asOneFailure(worstFindings(failed))),
  };
  const about = { ...noEvidence, ...clockFields(simulatorIn(testbed), true) };
  const withoutResult = (reason: string): JobOutcome => ({
    verdict: 'skipped',
    ...about,
    skipped: { reason, remedy: 'To search on real clusters, use --clock real.' },
  });
  let stage;
  try {
    stage = await selectionStage(testbed)(context, selectionOf({ search }), { name: 'search' });
  } catch (error) {
    if (error instanceof SimulationError) return withoutResult(notSimulable(error));
    throw error;
  }
  const { runs, passed, inconclusive } = stage.evidence.search?.evidence ?? emptyTally;
  switch (outcomeOf(stage)) {
    case 'passed':
      return { verdict: 'pass', ...about, examined: { seeds: passed }, unchecked: [] };
    case 'failed': {
      const findings = runs.flatMap(({ judgement, info }) =>
        explained(violationsOf(judgement), { judgement, info }).map((finding) => ({
          ...finding,
          seed: judgement.facts.plan.seed,
        })),
      );
      return findings.length > 0
        ? { verdict: 'fail', ...about, findings, run, replay }
        : withoutResult("the lab's bridge cannot run this design");
    }
    case 'inconclusive':
      // A search only sets caps, so one without a result withholds no points.
      return withoutResult(`${inconclusive.length} of ${seeds} seeds proved nothing (${inconclusive[0]})`);
    case 'skipped':
      return inconclusiveOutcome('search', 'This machine cannot build the submission for the simulator.');
  }
}
