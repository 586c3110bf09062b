/** Keeps the faults of an adapter, and of its client program, apart from those of the store. */
import { join } from 'node:path';
import type { Adapter } from '../../adapters/adapter.ts';
import { clientListeners, type ClientListener } from '../../adapters/client-program/client-events.ts';
import { adapterFor } from '../../adapters/load-adapter.ts';
import { ExchangeLog } from '../../adapters/transcript.ts';
import { NodeStartError, type Cluster, type ClusterOptions, type NodeExit } from '../../cluster/cluster.ts';
import { isCrash } from '../../cluster/exits.ts';
import { clearLogs } from '../../results/run-store/node-logs.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { startsInOrder } from '../../hosts/supervisor/ordered-start.ts';
import { isDoneBefore } from '../../run/is-done-before.ts';
import { usage, type LabError } from '../../support/lab-error.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { awaitFormation, checkOperations } from './check-operations.ts';
import { SetupError, suggestServices } from './setup-error.ts';
import { setupRecordOf, type SetupRecord } from './setup-record.ts';
import { needsChangeCheck, tryChanges } from './try-changes.ts';

type CheckContext = Pick<StageContext, 'signal' | 'onProgress'>;

/** Each includes those before it. `formation` only waits until all nodes have joined, for an adapter that is known to work. */
export type AdapterCheck = 'formation' | 'operations' | 'changes';

interface CheckSettings extends CheckContext {
  readonly scope: AdapterCheck;
  readonly record: SetupRecord;
  readonly isCompose: boolean;
  readonly trialCrash?: NodeExit | undefined;
}

/** A smaller cluster does not show how followers respond, but a larger one shows nothing new. */
const checkedVotersMax = 3;

/** Whether a cluster with this scope would only wait for its formation. That also holds for a node without an adapter. */
export async function isAdapterChecked(node: Pick<BuiltNode, 'spec'>, scope: AdapterCheck): Promise<boolean> {
  if (node.spec.adapter === undefined || scope === 'formation') return true;
  const { checkedVoters, crash } = setupRecordOf(node);
  const hasChanges =
    scope === 'operations' || (crash === undefined && !(await needsChangeCheck(node, checkedVoters)));
  return checkedVoters > 0 && hasChanges;
}

/**
 * Returns the node with clusters that check its adapter, if it has one, in whatever has not passed the check before.
 * The check of operations is part of the start of the last voter. Until the cluster has formed, whatever goes wrong
 * makes `start` reject with a usage error. Only the crash of a node that has started is the store's, and ends the check.
 * @param onProgress receives what the set-up waits for
 */
export function withAdapterCheck(
  node: BuiltNode,
  signal: AbortSignal,
  scope: AdapterCheck,
  onProgress?: CheckContext['onProgress'],
): BuiltNode {
  const { adapter: source } = node.spec;
  if (source === undefined) return node;
  const record = setupRecordOf(node);
  const context = { signal, onProgress };
  const create: BuiltNode['create'] = async (options) => {
    let trialCrash: NodeExit | undefined;
    if (scope === 'changes') {
      const logDirectory = join(options.logDirectory, '..', 'adapter-check', 'nodes');
      // The run's cluster waits, because two clusters of an unknown store may share a port, a file or a subnet.
      await checkChangesAlone(node, { ...options, runId: `${options.runId}-check`, logDirectory }, context);
      [trialCrash, record.crash] = [record.crash, undefined];
    }
    const adapter = await adapterFor(source);
    const isCompose = node.spec.program.kind === 'compose';
    return checked(await node.create(options), adapter, options, {
      ...context,
      scope,
      record,
      trialCrash,
      isCompose,
    });
  };
  return { ...node, create };
}

/**
 * Checks the adapter's membership changes on a cluster of their own, unless that is done.
 * @throws SetupError
 */
export async function checkChangesAlone(
  node: BuiltNode,
  options: ClusterOptions,
  context: CheckContext,
): Promise<void> {
  const { voters, logDirectory } = options;
  if (!(await needsChangeCheck(node, voters.length))) return;
  await clearLogs(logDirectory);
  const { create } = withAdapterCheck(node, context.signal, 'operations', context.onProgress);
  await using cluster = await create({ ...options, powerCuts: false });
  await tryChanges(node, cluster, options, context, () =>
    Promise.all(voters.map((voter) => cluster.start(voter))),
  );
}

function checked(
  cluster: Cluster,
  adapter: Adapter,
  { voters, electionMs }: ClusterOptions,
  { signal: interruption, scope, record, trialCrash, isCompose, onProgress }: CheckSettings,
): Cluster {
  const start = cluster.start.bind(cluster);
  const onExit = cluster.onExit.bind(cluster);
  const dispose = cluster[Symbol.asyncDispose].bind(cluster);
  const setup = new AbortController();
  const signal = AbortSignal.any([setup.signal, interruption]);
  const failure = Promise.withResolvers<LabError>();
  const stallListeners: ClientListener['onStall'][] = [];
  const stalled = new Set<NodeId>();
  const unstarted = new Set(voters);
  const crashed = new AbortController();
  const exitListeners: ((exit: NodeExit) => void)[] = [];
  let isChecked = false;
  let beganNs: number | undefined;

  void cluster.failure?.then((error) => {
    setup.abort(error);
    failure.resolve(error);
  });
  function report(exit: NodeExit): void {
    if (!isChecked && (unstarted.has(exit.node) || !isCrash(exit))) {
      setup.abort(new SetupError('exited', [], exit));
      return;
    }
    isChecked = true;
    crashed.abort();
    for (const listener of exitListeners) listener(exit);
  }
  onExit(report);
  clientListeners.set(cluster.token, {
    onFailure: (error) => (isChecked ? failure.resolve(error) : setup.abort(usage(error.message))),
    onStall(stall) {
      if (!isChecked || stalled.has(stall.node)) return;
      stalled.add(stall.node);
      for (const listener of stallListeners) listener(stall);
    },
  });

  async function startAndCheck(node: NodeId): Promise<void> {
    beganNs ??= cluster.clock.nowNs();
    showUnstarted();
    await firstStart(() => start(node)).catch(async (error: unknown) => {
      if (!crashed.signal.aborted) throw error;
      throw new NodeStartError(
        node,
        'not-ready',
        `${node} did not start after a peer had crashed.`,
        await cluster.output(node),
      );
    });
    const isLast = unstarted.delete(node) && unstarted.size === 0;
    showUnstarted();
    if (!isLast) return;
    if (trialCrash !== undefined) {
      await cluster.kill(trialCrash.node);
      report(trialCrash);
    }
    if (!crashed.signal.aborted)
      await isDoneBefore(crashed.signal, check(AbortSignal.any([signal, crashed.signal])));
  }

  function showUnstarted(): void {
    if (unstarted.size > 0)
      onProgress?.(
        `waiting for ${[...unstarted].join(', ')} to start${startsInOrder(adapter) ? ' and join' : ''}`,
      );
  }

  async function check(signal: AbortSignal): Promise<void> {
    const isKnown =
      scope === 'formation' || record.checkedVoters >= Math.min(voters.length, checkedVotersMax);
    const [hasStatus, hasCas] = [adapter.status !== undefined, adapter.compareAndSet !== undefined];
    await (isKnown ? awaitFormation : checkOperations)(cluster, {
      voters,
      electionMs,
      startMs: adapter.startMs,
      hasStatus,
      hasCas,
      hasAppend: adapter.append !== undefined,
      hasLocalReads: adapter.localReads !== undefined,
      hasJoiners: startsInOrder(adapter),
      signal,
      onProgress,
    });
    if (signal.aborted) return;
    isChecked = true;
    if (!isKnown) record.checkedVoters = Math.max(record.checkedVoters, voters.length);
    record.formationMs = (cluster.clock.nowNs() - (beganNs ?? 0)) / 1e6;
  }

  return Object.assign(cluster, {
    failure: failure.promise,
    onClientStall: (listener) => void stallListeners.push(listener),
    onExit: (listener) => void exitListeners.push(listener),
    async start(node) {
      if (isChecked) return start(node);
      const started = startAndCheck(node).catch((error: unknown) => {
        if (isCompose) suggestServices(error);
        throw error;
      });
      if (await isDoneBefore(signal, started)) return;
      setup.signal.throwIfAborted();
      throw interrupted('before the adapter was checked');
    },
    [Symbol.asyncDispose]() {
      setup.abort(interrupted('before the adapter was checked'));
      clientListeners.delete(cluster.token);
      return dispose();
    },
  } satisfies Partial<Cluster>);
}

async function firstStart(start: () => Promise<void>): Promise<void> {
  const transcript = new ExchangeLog();
  try {
    await transcript.record(start);
  } catch (error) {
    if (!(error instanceof NodeStartError)) throw error;
    const { node, reason, message, output } = error;
    const exchanges = reason === 'exited' ? [] : transcript.exchanges;
    const call = { node, operation: 'start', exchanges, result: message };
    throw new SetupError(reason === 'exited' ? reason : 'not-ready', [call], { node, output });
  }
}
