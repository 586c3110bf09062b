/** A simulated cluster in which each node has its own clock, for the executor in `lab/sim/clocked/`. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import { neverCompacts } from '../../formats/plan/generate/plan-shape.ts';
import { numberedNodes } from '../../formats/plan/plan.ts';
import { clockedTimes, type Scenario } from '../../scenario/scenario.ts';
import { clerksId } from '../clocked/clerks/clerk-call.ts';
import type {
  ClerkRequest,
  ClockedCluster,
  OpaqueMessage,
  StallableGoroutines,
  SteppedNode,
} from '../clocked/clocked-cluster.ts';
import { runClocked, type ClockedOptions, type ClockedRun } from '../clocked/run-clocked.ts';
import { reliableConditions } from '../world/reliable-conditions.ts';
import { NodeClock } from './node-clock.ts';
import type { PeerMessage } from './peer-message.ts';
import { SimCluster } from './sim-cluster.ts';
import type { SimNode } from './sim-node.ts';
import type { CreateProgram } from './sim-program.ts';

/** The clocks start up to this far apart, because many solutions seed their random numbers with the time. */
const offsetNsMax = 5e6;
/**
 * A call whose request or response is lost fails after this time on the caller's clock. It exceeds a round trip,
 * but not a heartbeat interval, so a caller that waits can send its next heartbeat.
 */
const failsAfterMs = 30;

export interface SeparateClocksOptions extends ClockedOptions {
  readonly recordsStacks?: boolean;
}

/** The result depends only on the program and the scenario. */
export async function simulateScenario(
  createProgram: CreateProgram,
  scenario: Scenario,
  options: SeparateClocksOptions = {},
): Promise<ClockedRun> {
  using cluster = separateClocksCluster(createProgram, scenario, options.recordsStacks);
  return await runClocked(cluster, scenario, options);
}

export function separateClocksCluster(
  createProgram: CreateProgram,
  { nodes, seed = 1, compactEvery }: Scenario,
  recordsStacks = false,
): ClockedCluster & Disposable {
  const ids = numberedNodes(nodes);
  const random = seededRandom(forkSeed(seed, 'clocks'));
  const clocks = new Map<NodeId, NodeClock>();
  const clockOf = (id: NodeId): NodeClock => {
    const clock = clocks.get(id) ?? new NodeClock(random.int(0, offsetNsMax));
    clocks.set(id, clock);
    return clock;
  };
  const cluster = new SimCluster(createProgram, {
    ...clockedTimes,
    seed,
    recordsStacks,
    nodes: ids,
    voters: ids,
    snapshotEntries: compactEvery ?? neverCompacts,
    conditions: reliableConditions,
    clocks: { clockOf, nowNs: () => Math.max(...ids.map((id) => clockOf(id).nowNs())) },
  });
  const { token, program, observed, network } = cluster;
  return {
    token,
    api: program.api,
    reportsCommands: program.reportsCommands === true,
    trace: observed,
    get crash() {
      return observed.crashes[0];
    },
    get limit() {
      return cluster.limit;
    },
    get work() {
      return cluster.work;
    },
    node: (id) => steppedNode(cluster.node(id), clockOf(id), program.hasGoroutines === true),
    intercept(listener) {
      network.interceptor = {
        take: (message) => listener.sent(opaqueMessage(cluster, message, clockOf)),
        abandon: ({ call }) => call && listener.abandoned(call),
      };
    },
    takeApplied: () => observed.states.splice(0),
    [Symbol.dispose]() {
      for (const id of clocks.keys()) cluster.node(id).end();
    },
  };
}

function steppedNode(node: SimNode, clock: NodeClock, hasGoroutines: boolean): SteppedNode {
  return {
    id: node.id,
    clock,
    get state() {
      return node.state === 'paused' ? 'up' : node.state;
    },
    get output() {
      return node.machine.output;
    },
    goroutines: hasGoroutines ? goroutinesOf(node) : undefined,
    start: () => node.start(),
    kill: () => node.end(),
    cutPower: () => node.machine.disk.crash(true),
    serve: (request, onResponse) =>
      node.serve({ ...request, timeoutMs: Infinity }, (reply) =>
        onResponse(reply === 'closed' ? undefined : reply),
      ),
  };
}

function goroutinesOf(node: SimNode): StallableGoroutines {
  return {
    holdWhere(holds) {
      node.holds = holds;
    },
    resume: () => node.withGoroutines((goroutines) => goroutines.endStalls()),
    waitingLine: () => node.withGoroutines((goroutines) => goroutines.waitingLine()),
    findDeadlocks: (sinceNs) => node.findDeadlocks(sinceNs),
  };
}

function opaqueMessage(
  cluster: SimCluster,
  message: PeerMessage,
  clockOf: (id: NodeId) => NodeClock,
): OpaqueMessage {
  const { from, to, call, isResponse, payload } = message;
  return {
    from,
    to,
    call,
    isResponse,
    fromClerk: from === clerksId ? clerkRequest(cluster, message) : undefined,
    deliver: () => (isResponse ? call?.end(payload) : cluster.node(to).receive(message)),
    drop: () => void clockOf(isResponse ? to : from).setTimer(failsAfterMs, () => call?.end()),
  };
}

function clerkRequest(cluster: SimCluster, message: PeerMessage): ClerkRequest {
  const { clerk = 0, type, gob } = message.payload.line?.fields ?? {};
  return {
    clerk: Number(clerk),
    // The method and its arguments, without the ID that the network gives each call.
    content: JSON.stringify([type, gob]),
    deliverCopy: (to) => cluster.node(to).receive({ ...message, to, call: undefined }),
  };
}
