/**
 * Runs a seed of the stage `search`, and judges it by harm alone. It has one clock, but it stalls
 * goroutines, and so finds the races that a scenario cannot.
 */
import { isFailure } from '../../check/check-result.ts';
import { shrinkPlan } from '../simulator/shrink-plan.ts';
import { excusingPauses, searchPlan, type PlanShape } from '../../formats/plan/generate/plan-shape.ts';
import { faultTraits, restartsNodes, type Plan } from '../../formats/plan/plan.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import type { Topic } from '../../scenario/topics.ts';
import { crashHarm, isSameHarm, SafetyMonitor, type Harm, type EarlyEnd } from '../clocked/harm.ts';
import { shrinkWorkMax, type Trial } from './counterexample.ts';
import type { TraceableRun, Stallable } from '../simulator/simulator.ts';

export const searchMode = { stalls: true };

const leftOut: Readonly<Partial<Record<Topic, PlanShape['without']>>> = {
  replication: ['restarts', 'snapshot'],
  persistence: ['snapshot'],
};

/**
 * Any change of a plan changes all later stalls, so one run cannot show that a race needs restarts or snapshots.
 * This many seeds look for the same harm without them.
 */
const controlSeeds = 4;
/** An offset, so that the controls do not repeat the seeds next to the failed one. */
const firstControlSeed = 1_000;
/** Enough to remove the faults after the harm, and to try without the most frequent kinds. */
const shrinkRunsMax = 5;

export async function searchTrial(
  node: Stallable,
  topic: Topic,
  seed: number,
  signal: AbortSignal,
): Promise<Trial> {
  const runPlan = (plan: Plan): Promise<TraceableRun> => node.run({ plan, mode: searchMode, signal });
  const runSeed = (of: Topic, number: number): Promise<TraceableRun> =>
    runPlan(searchPlan(node.planLimits, number, excusingPauses({ without: leftOut[of] })));
  const first = await runSeed(topic, seed);
  return {
    ...endingOf(first),
    work: first.work,
    async shrink(harm, isKnown) {
      const shows = (run: TraceableRun): boolean => !signal.aborted && isSameHarm(harm, endingOf(run).harm);
      let [smallest, work] = [first, 0];
      for (
        let at = 0;
        at < controlSeeds && topicOf(smallest) !== 'replication' && work < shrinkWorkMax;
        at += 1
      ) {
        const control = await runSeed(
          topicOf(smallest) === 'snapshots' ? 'persistence' : 'replication',
          seed + firstControlSeed + at,
        );
        work += control.work;
        if (shows(control)) smallest = control;
      }
      const run = await shrinkPlan(smallest, runPlan, {
        signal,
        shows,
        runsMax: Math.min(shrinkRunsMax, shrinkWorkMax / first.work),
      });
      const found = { harm: endingOf(run).harm ?? harm, needs: topicOf(run) };
      const shrunk = { ...found, isRepeat: isKnown(found) };
      return { ...shrunk, explain: () => Promise.resolve({ ...shrunk, run }) };
    },
  };
}

function topicOf({ plan, states }: TraceableRun): Topic {
  const faults = plannedFaults(plan);
  const compacts = states.some(({ index }) => index >= plan.snapshotEntries);
  if (compacts || faults.some(({ kind }) => faultTraits[kind].feature === 'snapshot')) return 'snapshots';
  return faults.some(restartsNodes) ? 'persistence' : 'replication';
}

/** Whether a slow cluster is still making progress shows only in its messages, so here only a deadlock counts as none. */
function endingOf({
  states,
  crashes: [crash],
  deadlocks: [deadlock],
  limit,
  judgement,
}: TraceableRun): EarlyEnd {
  const monitor = new SafetyMonitor();
  const failed = judgement.properties.filter(isFailure);
  const leaders = failed
    .flatMap(({ name, evidence }) => (name === 'status-promises' ? evidence : []))
    .flatMap(({ rule, summary }): Harm[] =>
      rule === 'one-leader-a-term' ? [{ kind: 'two-leaders', seen: summary }] : [],
    );
  const [harm] = [...leaders, ...states.flatMap((state) => monitor.seeState(state) ?? [])];
  if (harm !== undefined) return { harm };
  if (crash !== undefined && failed.some(({ name }) => name === 'alive')) return { harm: crashHarm(crash) };
  if (deadlock !== undefined && failed.some(({ concern }) => concern === 'liveness'))
    return {
      harm: { kind: 'no-progress', seen: `On a healed network, ${deadlock.node} stays in a deadlock.` },
    };
  if (limit !== undefined) return { limit };
  return crash === undefined
    ? {}
    : { unsupported: { reason: crash.message, remedy: 'The stage search has the details.' } };
}
