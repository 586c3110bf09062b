/** Keeps the faults of an adapter, and of its client program, apart from those of the store. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Adapter } from '../../adapters/adapter.ts';
import { clientListeners, type ClientListener } from '../../adapters/client-program/client-events.ts';
import { adapterFor } from '../../adapters/load-adapter.ts';
import { allowsAnyChange } from '../../adapters/membership/steps.ts';
import { ExchangeLog } from '../../adapters/transcript.ts';
import { NodeStartError, type Cluster, type ClusterOptions, type NodeExit } from '../../cluster/cluster.ts';
import { isCrash } from '../../cluster/exits.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { startsInOrder } from '../../hosts/supervisor/ordered-start.ts';
import { isDoneBefore } from '../../run/is-done-before.ts';
import { usage, type LabError } from '../../support/lab-error.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { checkMembership } from './check-membership.ts';
import { awaitFormation, checkOperations } from './check-operations.ts';
import { SetupError } from './setup-error.ts';

type OnProgress = StageContext['onProgress'];

/** Each includes those before it. `formation` only waits until all nodes have joined, for an adapter that is known to work. */
export type AdapterCheck = 'formation' | 'operations' | 'changes';

interface CheckSettings {
  readonly scope?: AdapterCheck;
  readonly onProgress: OnProgress;
  readonly trialCrash?: NodeExit | undefined;
}

/**
 * Returns the node with clusters that check its adapter, if it has one. The check is part of the start of the last
 * voter, so it needs no cluster of its own. Until it has passed, whatever goes wrong makes `start` reject with a
 * usage error. Only the crash of a node that has started is the store's, and ends the check.
 * @param onProgress receives what the set-up waits for
 */
export function withAdapterCheck(
  node: BuiltNode,
  signal: AbortSignal,
  scope: AdapterCheck,
  onProgress?: OnProgress,
): BuiltNode {
  const { adapter: source } = node.spec;
  if (source === undefined) return node;
  const create: BuiltNode['create'] = async (options) => {
    const adapter = await adapterFor(source);
    let trialCrash: NodeExit | undefined;
    if (
      scope === 'changes' &&
      adapter.members !== undefined &&
      !allowsAnyChange(adapter.members) &&
      !changed.has(node.spec)
    ) {
      trialCrash = await tryChanges(node, adapter, options, signal, onProgress);
      if (trialCrash === undefined) changed.add(node.spec);
    }
    return checked(await node.create(options), adapter, options, signal, { scope, onProgress, trialCrash });
  };
  return { ...node, create };
}

/** The nodes whose membership changes have passed the check. */
const changed = new WeakSet<BuiltNode['spec']>();

/** A change uses up a node's name, so this check has its own cluster. Returns the crash that ended it, if any. */
async function tryChanges(
  node: BuiltNode,
  adapter: Adapter,
  ofRun: ClusterOptions,
  signal: AbortSignal,
  onProgress: OnProgress,
): Promise<NodeExit | undefined> {
  const logDirectory = join(ofRun.logDirectory, '..', 'adapter-check', 'nodes');
  await mkdir(logDirectory, { recursive: true });
  const options = { ...ofRun, runId: `${ofRun.runId}-check`, logDirectory, powerCuts: false };
  await using cluster = checked(await node.create(options), adapter, options, signal, { onProgress });
  const failed = new AbortController();
  let crash: NodeExit | undefined;
  cluster.onExit((exit) => {
    const note = `[raft-lab] This happened while the lab tried membership changes. See ${logDirectory}.`;
    // Wrong arguments may make a new node panic at once.
    if (isCrash(exit) && exit.isDuringStart !== true)
      crash ??= { ...exit, output: `${note}\n${exit.output}` };
    failed.abort(new SetupError('exited', [], exit));
  });
  void cluster.failure?.then((error) => failed.abort(error));
  const either = AbortSignal.any([signal, failed.signal]);
  const check = async (): Promise<void> => {
    await Promise.all(options.voters.map((voter) => cluster.start(voter)));
    await checkMembership(cluster, options, either, onProgress);
  };
  const isDone = await isDoneBefore(either, check());
  if (isDone || crash !== undefined) return crash;
  failed.signal.throwIfAborted();
  throw interrupted('before the adapter was checked');
}

function checked(
  cluster: Cluster,
  adapter: Adapter,
  { voters, electionMs }: ClusterOptions,
  interruption: AbortSignal,
  { scope, onProgress, trialCrash }: CheckSettings,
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
    onProgress?.("checking the adapter's operations");
    const [hasStatus, hasCas] = [adapter.status !== undefined, adapter.compareAndSet !== undefined];
    await (scope === 'formation' ? awaitFormation : checkOperations)(cluster, {
      voters,
      electionMs,
      hasStatus,
      hasCas,
      hasJoiners: startsInOrder(adapter),
      signal,
      onProgress,
    });
    isChecked ||= !signal.aborted;
  }

  return Object.assign(cluster, {
    failure: failure.promise,
    onClientStall: (listener) => void stallListeners.push(listener),
    onExit: (listener) => void exitListeners.push(listener),
    async start(node) {
      if (isChecked) return start(node);
      if (await isDoneBefore(signal, startAndCheck(node))) return;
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
