/** The checks of a guest that need a few running nodes, but no plan. */
import type { ApiCheck } from '../../../conformance/api/check.ts';
import { runOnCluster } from '../../../conformance/api/shared-cluster.ts';
import { examinedCluster } from '../../../stages/testbed/examined-cluster.ts';
import { courseworkLeaderMs } from '../../../conformance/api/limits.ts';
import type { GuestProgram } from '../guest/guest.ts';
import { realConditions } from '../../../sim/world/conditions.ts';
import { programCluster } from '../program/program-cluster.ts';
import type { SimCluster } from '../../../sim/cluster/sim-cluster.ts';
import type { SourceTrace } from '../../../formats/recording/program-run.ts';
import { nondeterminism, requireNoForbiddenCall } from '../program/guest-errors.ts';
import { requireWithinLimitsOrRecord } from './recorded-limit.ts';
import type { SimulatedExamination } from '../../../conformance/api/examination.ts';

function openCluster(program: GuestProgram, recordsStacks = false): SimCluster {
  const options = { program, recordsStacks, seed: 1, conditions: realConditions, stalls: 'none' } as const;
  return programCluster({ ...examinedCluster, ...options });
}

/** Tracing is slow, and only repeats a known failure, so it does not wait long for a response. */
const tracedCallMs = 1_000;

export interface ExaminedGuest extends SimulatedExamination {
  readonly trace: SourceTrace;
}

/**
 * Runs API checks in virtual time. Only those about Raft apply, because the lab stands in for the HTTP server.
 * @throws SimulationError
 */
export async function examineGuest(
  program: GuestProgram,
  checks: readonly ApiCheck[],
  signal: AbortSignal,
  { recordsStacks = false } = {},
): Promise<ExaminedGuest> {
  requireNoForbiddenCall(program);
  await using cluster = openCluster(program, recordsStacks);
  const exceeded = new AbortController();
  void cluster.exceededLimit.then(() => exceeded.abort());
  const { results, features } = await runOnCluster(cluster, {
    checks,
    limits: { leaderMs: courseworkLeaderMs, ...(recordsStacks && { callMs: tracedCallMs }) },
    signal: AbortSignal.any([signal, exceeded.signal]),
    stopsAtFailure: true,
  });
  const running = checks[results.length] ?? checks.at(-1);
  const replay = async () =>
    (await examineGuest(program, checks, signal, { recordsStacks: true })).trace.events;
  const test = { name: `the API check ${running?.name}`, progress: `which expects: ${running?.says}` };
  if (!recordsStacks) await requireWithinLimitsOrRecord(program, cluster.limit, test, replay);
  return {
    results,
    features,
    trace: cluster.observed,
    logs: new Map(cluster.nodes.map((node) => [node, cluster.node(node).machine.output.log])),
  };
}

/** Long enough for an election. */
const electionMs = 1_000;

/** Starts a cluster, and sends a write to each node. */
async function shortRun(
  program: GuestProgram,
  recordsStacks: boolean,
  onExit = (): void => undefined,
): Promise<SimCluster['observed']> {
  await using cluster = openCluster(program, recordsStacks);
  cluster.onExit(onExit);
  await Promise.all(cluster.nodes.map((node) => cluster.start(node).catch(onExit)));
  await cluster.clock.sleep(electionMs);
  const request = { method: 'PUT', path: '/registers/x', body: '{"value":"one"}', timeoutMs: 200 } as const;
  await Promise.allSettled(cluster.nodes.map((node) => cluster.endpoint(node, 'clients').send(request)));
  const replay = async () => (await shortRun(program, true)).events;
  if (!recordsStacks)
    await requireWithinLimitsOrRecord(
      program,
      cluster.limit,
      { name: 'a short run with an election and a write' },
      replay,
    );
  return cluster.observed;
}

/** Whether a node exits at its start, in an election or at the first write. */
export async function exitsEarly(program: GuestProgram): Promise<boolean> {
  let exits = 0;
  await shortRun(program, false, () => void (exits += 1));
  return exits > 0;
}

/** @throws SimulationError if two short runs with the same seed differ */
export async function requireDeterministic(program: GuestProgram): Promise<void> {
  const [one, other] = [await shortRun(program, false), await shortRun(program, false)];
  if (one.digest.hash !== other.digest.hash)
    throw await nondeterminism(program, async () => (await shortRun(program, true)).events);
}
