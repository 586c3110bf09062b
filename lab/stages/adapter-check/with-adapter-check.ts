/** Keeps the faults of an adapter, and of its client program, apart from those of the store. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Adapter } from '../../adapters/adapter.ts';
import { clientListeners, type ClientListener } from '../../adapters/client-program/client-events.ts';
import { adapterFor } from '../../adapters/load-adapter.ts';
import { allowsAnyChange } from '../../adapters/membership/steps.ts';
import { Transcript } from '../../adapters/transcript.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { NodeStartError, type Cluster, type ClusterOptions } from '../../cluster/cluster.ts';
import { startsInOrder } from '../../hosts/supervisor/ordered-start.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isDoneBefore } from '../../run/is-done-before.ts';
import { usage, type LabError } from '../../support/lab-error.ts';
import { interrupted } from '../stage.ts';
import { checkMembership } from './check-membership.ts';
import { checkOperations } from './check-operations.ts';
import { SetupError } from './setup-error.ts';

/**
 * Returns the node with clusters that check its adapter, if it has one. The check is part of the start of the last
 * voter, so it needs no cluster of its own. Until it has passed, whatever goes wrong makes `start` reject with a
 * usage error.
 * @param hasChanges whether the run changes the membership
 */
export function withAdapterCheck(node: BuiltNode, signal: AbortSignal, hasChanges = false): BuiltNode {
  const { adapter: source } = node.spec;
  if (source === undefined) return node;
  const create: BuiltNode['create'] = async (options) => {
    const adapter = await adapterFor(source);
    if (
      hasChanges &&
      adapter.members !== undefined &&
      !allowsAnyChange(adapter.members) &&
      !changed.has(node.spec)
    ) {
      await tryChanges(node, adapter, options, signal);
      changed.add(node.spec);
    }
    return checked(await node.create(options), adapter, options, signal);
  };
  return { ...node, create };
}

/** The nodes whose membership changes have passed the check. */
const changed = new WeakSet<BuiltNode['spec']>();

/** A change uses up a node's name, so this check has its own cluster. */
async function tryChanges(
  node: BuiltNode,
  adapter: Adapter,
  ofRun: ClusterOptions,
  signal: AbortSignal,
): Promise<void> {
  const logDirectory = join(ofRun.logDirectory, '..', 'adapter-check', 'nodes');
  await mkdir(logDirectory, { recursive: true });
  const options = { ...ofRun, runId: `${ofRun.runId}-check`, logDirectory, powerCuts: false };
  await using cluster = checked(await node.create(options), adapter, options, signal);
  await Promise.all(options.voters.map((voter) => cluster.start(voter)));
  const failed = new AbortController();
  cluster.onExit((exit) => failed.abort(new SetupError('exited', [], exit)));
  void cluster.failure?.then((error) => failed.abort(error));
  const either = AbortSignal.any([signal, failed.signal]);
  if (await isDoneBefore(either, checkMembership(cluster, options, either))) return;
  failed.signal.throwIfAborted();
  throw interrupted('before the adapter was checked');
}

function checked(
  cluster: Cluster,
  adapter: Adapter,
  { voters, electionMs }: ClusterOptions,
  interruption: AbortSignal,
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
  let isChecked = false;

  void cluster.failure?.then((error) => {
    setup.abort(error);
    failure.resolve(error);
  });
  onExit((exit) => setup.abort(new SetupError('exited', [], exit)));
  clientListeners.set(cluster.token, {
    onFailure: (error) => (isChecked ? failure.resolve(error) : setup.abort(usage(error.message))),
    onStall(stall) {
      if (!isChecked || stalled.has(stall.node)) return;
      stalled.add(stall.node);
      for (const listener of stallListeners) listener(stall);
    },
  });

  async function startAndCheck(node: NodeId): Promise<void> {
    await firstStart(() => start(node));
    if (!unstarted.delete(node) || unstarted.size > 0) return;
    const [hasStatus, hasCas] = [adapter.status !== undefined, adapter.compareAndSet !== undefined];
    await checkOperations(cluster, {
      voters,
      electionMs,
      hasStatus,
      hasCas,
      hasJoiners: startsInOrder(adapter),
      signal,
    });
    isChecked = !signal.aborted;
  }

  return Object.assign(cluster, {
    failure: failure.promise,
    onClientStall: (listener) => void stallListeners.push(listener),
    onExit: (listener) => onExit((exit) => isChecked && listener(exit)),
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
  const transcript = new Transcript();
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
