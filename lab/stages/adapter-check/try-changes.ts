/** Runs the check of membership changes on a cluster that is thrown away, because a change uses up a node's name. */
import { adapterFor } from '../../adapters/load-adapter.ts';
import { allowsAnyChange } from '../../adapters/membership/steps.ts';
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import { isCrash } from '../../cluster/exits.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { isDoneBefore } from '../../run/is-done-before.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { changeVotersMin, checkMembership } from './check-membership.ts';
import { SetupError } from './setup-error.ts';
import { setupRecordOf } from './setup-record.ts';

/** Whether the node's adapter has membership changes that are still to be checked, on a cluster with so many voters. */
export async function needsChangeCheck(node: Pick<BuiltNode, 'spec'>, voters = Infinity): Promise<boolean> {
  const { hasCheckedChanges, crash } = setupRecordOf(node);
  if (node.spec.adapter === undefined || hasCheckedChanges || crash !== undefined) return false;
  const { members } = await adapterFor(node.spec.adapter);
  return voters >= changeVotersMin && members !== undefined && !allowsAnyChange(members);
}

/**
 * Records a pass, a stall or a crash for the node.
 * @param start starts the voters, unless they are running
 * @throws SetupError
 */
export async function tryChanges(
  node: Pick<BuiltNode, 'spec'>,
  cluster: Cluster,
  options: Pick<ClusterOptions, 'nodes' | 'voters' | 'logDirectory'>,
  { signal, onProgress }: Pick<StageContext, 'signal' | 'onProgress'>,
  start?: () => Promise<unknown>,
): Promise<void> {
  const record = setupRecordOf(node);
  const logs = `The nodes' logs are in ${options.logDirectory}`;
  const failed = new AbortController();
  cluster.onExit((exit) => {
    const note = `[raft-lab] This happened while the lab tried membership changes. ${logs}.`;
    // Wrong arguments may make a new node panic at once.
    if (isCrash(exit) && exit.isDuringStart !== true)
      record.crash ??= { ...exit, output: `${note}\n${exit.output}` };
    failed.abort(new SetupError('exited', [], exit));
  });
  void cluster.failure?.then((error) => failed.abort(error));
  const either = AbortSignal.any([signal, failed.signal]);
  const check = async (): Promise<void> => {
    await start?.();
    const adapter = node.spec.adapter === undefined ? undefined : await adapterFor(node.spec.adapter);
    const stall = await checkMembership(cluster, options, either, onProgress, adapter);
    record.stall = stall && { ...stall, logs: options.logDirectory };
  };
  try {
    if (await isDoneBefore(either, check())) record.hasCheckedChanges = true;
    if (record.hasCheckedChanges || record.crash !== undefined) return;
    failed.signal.throwIfAborted();
  } catch (error) {
    if (error instanceof SetupError) error.message += `\n\n${logs}.`;
    if (!signal.aborted) throw error;
  }
  throw interrupted(`during the check of membership changes. ${logs}`);
}
