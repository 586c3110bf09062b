/**
 * Searches for fault plans that make a mutant's bug visible to a black-box test.
 *
 * 1. Run the mutant, and record the times at which it violates an internal invariant.
 * 2. Replay the run up to one of those times, and continue with new random faults.
 * 3. Repeat step 2 until the bug shows in the client history or in a node's status.
 * 4. Shrink the fault schedule to the steps that are needed to expose the bug.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { isSelfContained } from '../conformance/shrink/shrink-plan.ts';
import { faultTemplates } from '../formats/plan/generate/fault-templates.ts';
import { generatePlan, shiftedBy, scheduleOf } from '../formats/plan/generate/generate-plan.ts';
import { faultKinds, type Plan, type Step } from '../formats/plan/plan.ts';
import { shrinkList } from '../search/shrinker.ts';
import { generateSimRun } from '../sim/sim-plan.ts';
import type { FirstFinding } from '../sim/sim-run.ts';
import {
  hasFailed,
  withConsecutiveSeeds,
  Workers,
  type CampaignOptions,
  type RunRequest,
} from '../sim/campaign/workers.ts';

export interface MinedPlan {
  readonly plan: Plan;
  readonly finding: FirstFinding;
  /**
   * How reliably the plan exposes the bug: it was rerun with `seeds` other seeds, and `shown` of those runs
   * failed too.
   */
  readonly again: { readonly seeds: number; readonly shown: number };
}

/**
 * For each seed, the search tries to make at most this many invariant violations visible to a black-box test.
 */
const momentsMax = 3;
/** Number of random fault schedules that are tried after each violation. */
const triesPerMoment = 40;
/** The search skips an invariant violation that follows the previously chosen one by less than this time. */
const apartMs = 500;
/** The random faults start at most this long after the invariant violation that they are meant to expose. */
const followsWithinMs = 400;
/** How long a run continues after its last fault has ended. */
const afterwardsMs = 4_000;
const rerunSeeds = 10;

/** Searches for plans that expose the mutant's bug, and returns at most one plan per seed. */
export async function minePlans(runs: CampaignOptions): Promise<readonly MinedPlan[]> {
  const { mutant, firstSeed, seeds, nodes, durationMs, rate, logLine } = runs;
  await using workers = new Workers(runs);
  const world = { mutant, blackBox: true };
  const watched = await workers.run(
    Array.from({ length: seeds }, (_, i) => {
      const seed = firstSeed + i;
      const { schedule } = generatePlan({ seed, nodes, durationMs, kinds: faultKinds, rate });
      return { ...world, seed, schedule, keepGoing: true };
    }),
  );
  const minedPlans: MinedPlan[] = [];
  for (const { task: original, seed, violationsAtMs } of watched) {
    const moments = spread(violationsAtMs);
    if (moments.length === 0) continue;
    logLine(`seed ${seed}: an invariant is violated at ${formatTimes(moments)}`);
    const taskOf = (schedule: readonly Step[]): RunRequest => ({
      ...world,
      seed,
      schedule: [...schedule],
      durationMs: endOf(schedule) + afterwardsMs,
    });
    const stillFails = async (schedule: readonly Step[]): Promise<boolean> =>
      isSelfContained(schedule) && (await workers.run([taskOf(schedule)])).some(hasFailed);
    const tries = moments.flatMap((atMs) =>
      Array.from({ length: triesPerMoment }, (_, i) =>
        taskOf(followedBy(original.schedule ?? [], atMs, seededRandom(forkSeed(seed, `${atMs} ${i}`)))),
      ),
    );
    const noticed = (await workers.run(tries, hasFailed)).find(hasFailed);
    if (noticed === undefined) continue;
    const task = taskOf(await shrinkList(noticed.task.schedule ?? [], stillFails));
    const [shown] = await workers.run([task]);
    const again = await workers.run(withConsecutiveSeeds({ ...task, seed: seed + 1 }, rerunSeeds));
    if (shown?.finding === undefined) continue;
    minedPlans.push({
      plan: generateSimRun(shown.task).plan,
      finding: shown.finding,
      again: { seeds: again.length, shown: again.filter(hasFailed).length },
    });
  }
  return minedPlans;
}

const formatTimes = (moments: readonly number[]): string =>
  moments.map((ms) => `${(ms / 1_000).toFixed(1)} s`).join(', ');

/** Returns the earliest times that are at least `apartMs` apart, up to `momentsMax` of them. */
function spread(moments: readonly number[]): readonly number[] {
  const chosen: number[] = [];
  for (const atMs of moments) {
    if (chosen.length < momentsMax && atMs - (chosen.at(-1) ?? -Infinity) >= apartMs) chosen.push(atMs);
  }
  return chosen;
}

const endOf = (schedule: readonly Step[]): number =>
  Math.max(0, ...schedule.map(({ afterMs, forMs }) => afterMs + forMs));

/**
 * Returns the plan steps that start before `atMs`, followed by the steps of one or two randomly chosen fault
 * templates.
 */
function followedBy(schedule: readonly Step[], atMs: number, random: Random): Step[] {
  const templates = random.sample(
    faultTemplates.filter(({ lane }) => lane === 'hard'),
    random.int(1, 2),
  );
  const moves = templates.map((template) =>
    shiftedBy(Math.ceil(atMs) + random.int(0, followsWithinMs), template.generate(random)),
  );
  return [...schedule.filter(({ afterMs }) => afterMs < atMs), ...scheduleOf(moves, 'f')];
}
