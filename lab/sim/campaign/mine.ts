/**
 * Mines scenes: which faults must follow on a broken rule until a client or a status shows it? In a run that
 * goes on, the laws tell the moments at which a mutant breaks its rule. The same run up to that moment is
 * made again and again, each time with other faults after it. If clients or a status notice, every step is
 * left out that is not needed for it.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { cards } from '../../formats/plan/cards.ts';
import { drawPlan, movedTo, scheduleOf } from '../../formats/plan/draw-plan.ts';
import { faultKinds, stepNamed, targetsOf, type Plan, type Step } from '../../formats/plan/plan.ts';
import { drawSimRun } from '../sim-plan.ts';
import type { FirstFinding } from '../sim-run.ts';
import { hasFailed, inSeeds, Workers, type ManyRuns, type RunOrder } from './workers.ts';

export interface MinedPlan {
  readonly plan: Plan;
  readonly finding: FirstFinding;
  /** The scene was played again in other seeds: their number, and the number that showed it. */
  readonly again: { readonly seeds: number; readonly shown: number };
}

/** Moments of one run that are tried, and the number of tries after each. */
const momentsMax = 3;
const triesPerMoment = 40;
const apartMs = 500;
/** The delay after the moment until other faults begin, and the time that the run goes on after them. */
const followsWithinMs = 400;
const afterwardsMs = 4_000;
const seedsAgain = 10;

/** The scenes that were found, one for each seed at most. */
export async function mineScenarios(runs: ManyRuns): Promise<readonly MinedPlan[]> {
  const { mutant, firstSeed, seeds, nodes, durationMs, rate, say } = runs;
  await using workers = new Workers(runs);
  const world = { mutant, blackBox: true };
  const watched = await workers.run(
    Array.from({ length: seeds }, (_, i) => {
      const seed = firstSeed + i;
      const { schedule } = drawPlan({ seed, nodes, durationMs, kinds: faultKinds, rate });
      return { ...world, seed, schedule, keepGoing: true };
    }),
  );
  const scenes: MinedPlan[] = [];
  for (const { task: drawn, seed, brokenAtMs } of watched) {
    const moments = spread(brokenAtMs);
    if (moments.length === 0) continue;
    say(`seed ${seed}: a rule is broken after ${words(moments)}`);
    const taskOf = (schedule: readonly Step[]): RunOrder => ({
      ...world,
      seed,
      schedule: [...schedule],
      durationMs: endOf(schedule) + afterwardsMs,
    });
    const isShown = async (schedule: readonly Step[]): Promise<boolean> =>
      (await workers.run([taskOf(schedule)])).some(hasFailed);
    const tries = moments.flatMap((atMs) =>
      Array.from({ length: triesPerMoment }, (_, i) =>
        taskOf(followedBy(drawn.schedule ?? [], atMs, seededRandom(forkSeed(seed, `${atMs} ${i}`)))),
      ),
    );
    const noticed = (await workers.run(tries, hasFailed)).find(hasFailed);
    if (noticed === undefined) continue;
    const task = taskOf(await fewest(noticed.task.schedule ?? [], isShown));
    const [shown] = await workers.run([task]);
    const again = await workers.run(inSeeds({ ...task, seed: seed + 1 }, seedsAgain));
    if (shown?.finding === undefined) continue;
    scenes.push({
      plan: drawSimRun(shown.task).plan,
      finding: shown.finding,
      again: { seeds: again.length, shown: again.filter(hasFailed).length },
    });
  }
  return scenes;
}

const words = (moments: readonly number[]): string =>
  moments.map((ms) => `${(ms / 1_000).toFixed(1)} s`).join(', ');

/** A few of the moments, the first ones that are some time apart. */
function spread(moments: readonly number[]): readonly number[] {
  const chosen: number[] = [];
  for (const atMs of moments) {
    if (chosen.length < momentsMax && atMs - (chosen.at(-1) ?? -Infinity) >= apartMs) chosen.push(atMs);
  }
  return chosen;
}

const endOf = (schedule: readonly Step[]): number =>
  Math.max(0, ...schedule.map(({ afterMs, forMs }) => afterMs + forMs));

/** The schedule as it was until then, and one or two cards after it. */
function followedBy(schedule: readonly Step[], atMs: number, random: Random): Step[] {
  const followers = random.sample(
    cards.filter(({ lane }) => lane === 'hard'),
    random.int(1, 2),
  );
  const moves = followers.map((card) =>
    movedTo(Math.ceil(atMs) + random.int(0, followsWithinMs), card.deal(random)),
  );
  return [...schedule.filter(({ afterMs }) => afterMs < atMs), ...scheduleOf(moves, 'f')];
}

/** Leaves out steps, many at a time and then one by one, as long as the rest still shows it. */
async function fewest(
  schedule: readonly Step[],
  isShown: (schedule: readonly Step[]) => Promise<boolean>,
): Promise<readonly Step[]> {
  let kept = schedule;
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < kept.length;) {
      const rest = kept.filter((_, i) => i < from || i >= from + size);
      if (isWhole(rest) && (await isShown(rest))) kept = rest;
      else from += size;
    }
  }
  return kept;
}

/** Whether every step that a target names is there. */
function isWhole(schedule: readonly Step[]): boolean {
  const ids = new Set(schedule.map(({ id }) => id));
  const named = schedule.flatMap(({ fault }) => targetsOf(fault)).map(([, target]) => stepNamed(target));
  return named.every((id) => id === undefined || ids.has(id));
}
