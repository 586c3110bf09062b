/** Finds out whether real nodes follow the lab's clocks, and whether the lab holds all their messages. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Skip } from '../../support/check-outcome.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { KnownElections } from '../clocked/clocked-cluster.ts';
import { ClockedExecutor } from '../clocked/executor.ts';
import { LineRunner } from '../clocked/line-runner.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { RealCluster } from './real-cluster.ts';

/** The nodes stand still for an election timeout of real time, but at most this. Their heartbeats show sooner. */
const standstillMsMax = 1_000;

/** After these lines, n1 has not heard that n2 leads. */
const lines = `clocks separate
elect n1 with all
send 1 write to n1
run n1 with all until commits
elect n2 with n3
send 1 write to n2
run n2 with n3 until commits`;

function calibrationScenario(nodes: number): Scenario {
  const others = Array.from({ length: nodes - 2 }, (_, at) => `n${at + 3}`).join(' ');
  const text = lines.replace('\n', `\nnodes ${nodes}\n`).replaceAll('with n3', `with ${others}`);
  return parseScenario(text, { file: 'calibration' });
}

export interface Calibration extends Pick<KnownElections, 'hasLoyalVoters'> {
  readonly features: readonly string[];
}

export interface Miscalibration extends Skip {
  /** Whether the nodes may do better if no connection is reset. */
  readonly mayNeedConnections?: true;
}

/**
 * Returns what the nodes are like, if the lab controls them. Harm counts as that too, and a scenario will show it again.
 * The reason of a `Skip` is a clause.
 */
export async function calibrate(cluster: RealCluster, nodes: number): Promise<Calibration | Miscalibration> {
  const scenario = calibrationScenario(nodes);
  const executor = new ClockedExecutor(cluster, scenario);
  const runner = new LineRunner(executor);
  const [first, second] = executor.nodes;
  const calibration = (): Calibration => ({
    features: executor.features,
    // A voter that is not loyal grants n2's first request.
    hasLoyalVoters: (second?.clock.nowNs() ?? 0) > 2 * cluster.elections.timeoutMsMax * nsPerMs,
  });
  for (const node of executor.nodes) await executor.start(node);
  for (const [at, action] of scenario.actions.entries()) {
    const hasSucceeded = executor.ending() === undefined && (await runner.run(action)).hasSucceeded;
    const { harm, limit } = executor.ending() ?? {};
    if (limit !== undefined) return { reason: limit.message.replace(/\.$/, ''), remedy: remedies.idle };
    if (harm?.kind === 'crash') return { reason: `while the lab stepped its clock, ${harm.seen.replace(/\.$/, '')}`, remedy: remedies.crash };
    if (harm !== undefined) return calibration();
    const isStillnessDue = !hasSucceeded || at === 2;
    const moved = isStillnessDue ? await whatMoves(executor, cluster) : undefined;
    if (moved !== undefined) return moved;
    if (!hasSucceeded) return whyMissed(executor, action.text);
  }
  await first?.refresh();
  if (first?.term !== second?.term) return calibration();
  return { reason: 'a node learned of an election although the lab had held all its messages', remedy: remedies.links };
}

const remedies = {
  idle: 'Let each thread sleep or wait when it has nothing to do.',
  crash: 'The other stages show whether that also happens with real clocks.',
  timers: 'Time everything with sleeps or with the timeouts of waits, and not with signals, io_uring or the cycle counter.',
  links: "Send Raft's messages over TCP, to the addresses that the lab assigns to the peers.",
  status: 'Report "role" and "term" in the status.',
  basics: 'The other stages show whether the nodes elect a leader and commit. If they do, use the timeouts that the lab assigns.',
};

async function whatMoves(executor: ClockedExecutor, cluster: RealCluster): Promise<Skip | undefined> {
  const state = (): string => [cluster.network.chunks, ...executor.nodes.map(({ term }) => term)].join();
  for (const node of executor.nodes) await node.refresh();
  const before = state();
  await sleep(Math.min(cluster.elections.timeoutMsMax, standstillMsMax));
  for (const node of executor.nodes) await node.poll();
  const problem = executor.nodes.map(({ id }) => cluster.node(id).stepper.problem).find(Boolean);
  if (state() === before && problem === undefined) return undefined;
  return { reason: `the node ${problem ?? 'kept sending messages while its clock stood still'}`, remedy: remedies.timers };
}

function whyMissed({ nodes }: ClockedExecutor, line: string): Miscalibration {
  if (nodes.every(({ status }) => status === undefined))
    return { reason: 'no node reported a role and a term', remedy: remedies.status, mayNeedConnections: true };
  return { reason: `in a first trial, "${line}" did not succeed`, remedy: remedies.basics, mayNeedConnections: true };
}
