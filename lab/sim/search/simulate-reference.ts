/**
 * Runs a plan on the reference node in virtual time, as a black box. Only what any node shows is checked: the history,
 * the statuses, the messages and the exits.
 */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { judge } from '../../check/verdict.ts';
import { run } from '../../run/run.ts';
import type { JudgedRun } from '../course-search/identify-failure.ts';
import type { CourseRunOptions } from '../course/course-run.ts';
import { RunDigest } from '../run-digest.ts';
import { generateConditions, realConditions } from '../world/conditions.ts';
import { simClusterOptions } from '../world/cluster-options.ts';
import { SimCluster, type SimOptions } from '../world/sim-cluster.ts';
import type { ChangedNode } from '../world/world.ts';

/** What a simulated run of any node has. */
export type SimulatedRun = Pick<
  JudgedRun,
  'plan' | 'history' | 'messages' | 'logs' | 'digest' | 'virtualSeconds' | 'judgement'
>;

export async function simulateReference(
  mutant: ChangedNode | undefined,
  { plan, signal }: Pick<CourseRunOptions, 'plan' | 'signal'>,
): Promise<SimulatedRun> {
  await using cluster = new SimCluster({
    ...plan,
    ...environmentOf(plan.seed),
    mutant,
    checksInvariants: false,
    usesRpc: true,
  });
  const digest = new RunDigest();
  cluster.onEvent((event, atNs) => digest.event(event, atNs));
  const stopping = new AbortController();
  const { history, failure } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: simClusterOptions,
    openHistory: () => ({ append: (line) => digest.text(line), close: () => Promise.resolve() }),
    signal: signal === undefined ? stopping.signal : AbortSignal.any([signal, stopping.signal]),
    virtualClock: cluster.clock,
    onEvent({ f }) {
      // An exit has already failed the run.
      if (f === 'exit') stopping.abort();
    },
  });
  if (failure !== undefined) throw failure;
  const { messages } = cluster;
  return {
    plan,
    history,
    messages,
    logs: new Map(),
    digest: digest.hash,
    virtualSeconds: cluster.clock.nowNs() / 1e9,
    judgement: judge({ plan, history, messages }),
  };
}

/** Some seeds have no faults but those of their plan, so that speed and traffic are checked too. */
function environmentOf(seed: number): Pick<SimOptions, 'conditions' | 'timingSkipped'> {
  const generated = generateConditions(seed);
  const random = seededRandom(forkSeed(seed, 'environment'));
  if (random.chance(1 / 4)) return { conditions: { ...realConditions, startMs: generated.startMs } };
  return {
    conditions: {
      ...generated,
      // Slow links make candidates compete, and quick starts let old messages reach the next incarnation.
      ...(random.chance(1 / 3) && { network: { ...generated.network, reordered: 0.8, extraDelayMsMax: 20 } }),
      ...(random.chance(1 / 2) && { startMs: [1, 10] }),
      // Only the plan changes the membership, so that the checks know which nodes form a majority.
      churnEveryMs: null,
      wipeEveryMs: null,
    },
    timingSkipped: {
      reason: 'the simulator slowed disks or lost messages, so a correct node can be slow or resend data',
      remedy: 'Other seeds check this.',
    },
  };
}
