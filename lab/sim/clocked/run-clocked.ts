/** Runs a scenario with separate clocks. The result depends only on the program and the scenario. */
import type { NodeId } from '../../formats/history/history.ts';
import { lineOf } from '../../formats/plan/scenario/clocked-text.ts';
import { topicOf, type ClockedAction, type ClockedScenario } from '../../formats/plan/scenario/clocked.ts';
import type { SourceTrace } from '../incarnation/program-run.ts';
import { ClockedCluster, tickMs, type ClockedOptions, type Ending } from './clocked-cluster.ts';
import type { ClockedProgram } from './clocked-process.ts';
import { converge, readBack, waitForLeader } from './healed.ts';
import { Turn } from './turn.ts';

/** The time that a node gets to act on a late message, or on a request for a snapshot. */
const reactionMs = 50;

export interface PerformedAction {
  readonly action: ClockedAction;
  readonly hasSucceeded: boolean;
  /** The term of the action's node afterwards. */
  readonly term: number;
  /** The keys that were written. */
  readonly keys: readonly string[];
  /** The keys whose writes were acknowledged meanwhile. */
  readonly acknowledged: readonly string[];
  /** How many events had been recorded before it. */
  readonly eventsBefore: number;
}

export interface ClockedRun extends Ending {
  readonly scenario: ClockedScenario;
  /** The actions up to the end of the run. */
  readonly performed: readonly PerformedAction[];
  /** Set if the run did not reach the scenario's state: why not. */
  readonly miss: string | undefined;
  /** What the nodes list in their status. */
  readonly features: readonly string[];
  readonly work: number;
  readonly trace: SourceTrace;
  readonly logs: () => ReadonlyMap<NodeId, string>;
}

/** A line that does not succeed ends nothing, because harm counts in whichever state it shows. */
export async function runClocked(
  program: ClockedProgram,
  scenario: ClockedScenario,
  options: ClockedOptions = {},
): Promise<ClockedRun> {
  using cluster = new ClockedCluster(program, scenario, options);
  const { nodes, writes } = cluster;
  for (const node of nodes) await cluster.start(node);
  const performed: PerformedAction[] = [];
  for (const action of scenario.actions) {
    if (cluster.ending() !== undefined) break;
    const [written, done] = [writes.length, writes.filter(({ outcome }) => outcome !== 'open')];
    const eventsBefore = cluster.observed.events.length;
    const hasSucceeded = await perform(cluster, action);
    if (action.kind === 'converge' && hasSucceeded && program.reportsCommands !== true)
      await readBack(cluster);
    for (const id of nodesOf(action)) await cluster.node(id).refresh();
    performed.push({
      action,
      hasSucceeded,
      eventsBefore,
      term: 'node' in action ? cluster.node(action.node).term : 0,
      keys: writes.slice(written).map(({ key }) => key),
      acknowledged: writes.flatMap((write) =>
        write.outcome === 'acknowledged' && !done.includes(write) ? write.key : [],
      ),
    });
  }
  return {
    ...cluster.ending(),
    scenario,
    performed,
    miss: missOf(performed, topicOf(scenario) === 'snapshots' && !cluster.hasCompacted),
    features: cluster.features,
    work: cluster.usage.work,
    trace: cluster.observed,
    logs: () => new Map(nodes.map(({ id, process }) => [id, process.output.log])),
  };
}

function nodesOf(action: ClockedAction): string[] {
  return 'node' in action ? [action.node, ...('peers' in action ? action.peers : [])] : [];
}

function missOf(performed: readonly PerformedAction[], lacksSnapshot: boolean): string | undefined {
  const missed = performed.find(({ action, hasSucceeded }) => !hasSucceeded && action.isOptional !== true);
  if (missed !== undefined) return `"${lineOf(missed.action)}" did not succeed`;
  return lacksSnapshot ? 'no node has saved a snapshot' : undefined;
}

async function perform(cluster: ClockedCluster, action: ClockedAction): Promise<boolean> {
  if (!('node' in action)) return { release, converge, 'wait-leader': waitForLeader }[action.kind](cluster);
  const node = cluster.node(action.node);
  if (!node.process.isUp && action.kind !== 'restart') return false;
  const turn = (peers: readonly string[]): Turn =>
    new Turn(
      cluster,
      node,
      peers.map((id) => cluster.node(id)),
    );
  switch (action.kind) {
    case 'elect':
      return turn(action.peers).elect();
    case 'until':
      return turn(action.peers)[
        ({ campaigns: 'campaign', commits: 'commit', 'catches-up': 'catchUp' } as const)[action.goal]
      ]();
    case 'exchange':
      return turn(action.peers).exchange(action.roundTrips, action.interference);
    case 'pass-time':
      return turn(action.peers).passTime(action.ms);
    case 'send':
      for (let sent = 0; sent < action.count; sent += 1) await cluster.write(node);
      return cluster.writes.slice(-action.count).every(({ outcome }) => outcome !== 'rejected');
    case 'snapshot':
      await node.requestSnapshot();
      await node.clock.advance(reactionMs);
      return true;
    case 'kill':
    case 'power-cut':
    case 'restart':
      node.kill();
      cluster.network.drop(({ caller }) => caller === node);
      if (action.kind === 'power-cut') node.process.disk.cutPower();
      if (action.kind === 'restart') await cluster.start(node);
      return true;
  }
}

async function release(cluster: ClockedCluster): Promise<boolean> {
  const released = await cluster.network.release();
  const involved = new Set(released.flatMap(({ caller, callee }) => [callee, caller]));
  for (const _ of cluster.ticks(reactionMs)) {
    await cluster.network.roundTrip(({ what }) => (what === 'responses' ? 'deliver' : 'wait'));
    for (const { clock } of involved) await clock.advance(tickMs);
  }
  for (const node of involved) await node.refresh();
  return released.length > 0;
}
