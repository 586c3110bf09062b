/** Runs a scenario with separate clocks. */
import type { NodeId } from '../../formats/history/history.ts';
import type { ScenarioLine, Scenario } from '../../scenario/scenario.ts';
import { topicOf, hasSnapshots } from '../../scenario/topics.ts';
import type { SourceTrace } from '../../formats/recording/program-run.ts';
import { nextTurn } from '../world/virtual-time.ts';
import type { ClockedCluster, Place } from './clocked-cluster.ts';
import { ClockedExecutor } from './executor.ts';
import { LineRunner } from './line-runner.ts';
import type { EarlyEnd } from './harm.ts';
import type { ClerkCall } from './clerks/clerk-call.ts';
import { usage } from '../../support/lab-error.ts';

export interface ClockedOptions {
  /** Multiplies the limits for progress. Below 1, a lack of progress proves nothing. */
  readonly timeoutFactor?: number;
  /** Ends the run before its next line. Its result then proves nothing. */
  readonly signal?: AbortSignal;
}

export interface PerformedAction {
  readonly action: ScenarioLine;
  readonly hasSucceeded: boolean;
  /** The nodes that the line's words stood for. */
  readonly nodes: readonly NodeId[];
  readonly peers: readonly NodeId[];
  /** The term of the action's node afterwards. */
  readonly term: number;
  /** The keys that were written. */
  readonly keys: readonly string[];
  /** The keys whose writes were acknowledged meanwhile. */
  readonly acknowledged: readonly string[];
  /** Where goroutines were held. */
  readonly stalled: readonly (Place & { readonly node: NodeId })[];
  /** Where the goroutines of each node could have been held. */
  readonly reached: ReadonlyMap<NodeId, readonly Place[]>;
  /** The operation for which the line's clerk has called, and the operations that have returned. */
  readonly called: ClerkCall | undefined;
  readonly returned: readonly ClerkCall[];
  /** The operations whose requests a line `resend` has copied. */
  readonly resent: readonly ClerkCall[];
  /** How many events had been recorded before it. */
  readonly eventsBefore: number;
}

export interface ClockedRun extends EarlyEnd {
  readonly scenario: Scenario;
  /** The actions up to the end of the run. */
  readonly performed: readonly PerformedAction[];
  /** The operations of the clerks, in the order in which they began. */
  readonly calls: readonly ClerkCall[];
  /** Set if the run did not reach the scenario's state: why not. */
  readonly miss: string | undefined;
  /** What the nodes list in their status. */
  readonly features: readonly string[];
  readonly hasCompacted: boolean;
  readonly work: number;
  readonly trace: SourceTrace;
  readonly logs: () => ReadonlyMap<NodeId, string>;
}

/** A line that does not succeed ends nothing, because harm counts in whichever state it shows. */
export async function runClocked(
  cluster: ClockedCluster,
  scenario: Scenario,
  options: ClockedOptions = {},
): Promise<ClockedRun> {
  const executor = new ClockedExecutor(cluster, scenario, options.timeoutFactor);
  const { nodes, processes, writes, clerks } = executor;
  if ((scenario.clerks === undefined) !== (clerks === undefined))
    throw usage(
      clerks === undefined
        ? 'This scenario has clerks, so it needs a key-value service. Name its folder, such as --course src/kvraft.'
        : 'This scenario has no line "clerks", so it tests Raft alone. Name the folder of your raft.go.',
    );
  for (const node of processes) await executor.start(node);
  for (const { stalls } of nodes) stalls.takeReached();
  const runner = new LineRunner(executor);
  const performed: PerformedAction[] = [];
  for (const action of scenario.actions) {
    if (options.signal !== undefined) await nextTurn();
    if (executor.ending() !== undefined || options.signal?.aborted === true) break;
    const [written, open] = [writes.length, writes.filter(({ outcome }) => outcome === 'open')];
    const eventsBefore = cluster.trace.events.length;
    const { hasSucceeded, ...targets } = await runner.run(action);
    performed.push({
      action,
      hasSucceeded,
      eventsBefore,
      stalled:
        action.kind === 'stall'
          ? []
          : nodes.flatMap(({ id, stalls }) => stalls.disarm().map((place) => ({ ...place, node: id }))),
      reached: new Map(nodes.map(({ id, stalls }) => [id, stalls.takeReached()])),
      called: action.kind === 'call' ? clerks?.history.latestOf(action.clerk) : undefined,
      returned: clerks?.history.takeReturned() ?? [],
      resent: clerks?.takeResent() ?? [],
      nodes: targets.nodes.map(({ id }) => id),
      peers: targets.peers.map(({ id }) => id),
      term: targets.nodes[0]?.term ?? 0,
      keys: writes.slice(written).map(({ key }) => key),
      acknowledged: [...open, ...writes.slice(written)].flatMap(({ outcome, key }) =>
        outcome === 'acknowledged' ? key : [],
      ),
    });
  }
  return {
    ...executor.ending(),
    scenario,
    performed,
    calls: clerks?.history.calls ?? [],
    miss: missOf(performed, hasSnapshots(topicOf(scenario)) && !executor.hasCompacted),
    features: executor.features,
    hasCompacted: executor.hasCompacted,
    work: cluster.work,
    trace: cluster.trace,
    logs: () => new Map(processes.map(({ id, process }) => [id, process.output.log])),
  };
}

function missOf(performed: readonly PerformedAction[], lacksSnapshot: boolean): string | undefined {
  const missed = performed.find(({ action, hasSucceeded }) => !hasSucceeded && !action.isOptional);
  if (missed !== undefined) return `"${missed.action.text}" did not succeed`;
  return lacksSnapshot ? 'no node has saved a snapshot' : undefined;
}
