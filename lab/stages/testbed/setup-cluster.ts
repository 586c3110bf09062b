/** The cluster of the API checks, on which the adapter's membership changes are checked too. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { planOptionsForAdapter } from '../../adapters/load-adapter.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { examinedCluster } from './examined-cluster.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { allowsSpares, fixedSizeOf } from '../../hosts/cluster-size.ts';
import { numberedNodes } from '../../scenario/node-ids.ts';
import { needsChangeCheck } from '../adapter-check/try-changes.ts';
import { checkChangesAlone } from '../adapter-check/with-adapter-check.ts';
import { readyTimeoutMs, toleratingCleanup, type StageContext } from '../stage.ts';

/** @param wantsChanges whether the cluster gets the spare that a pending check of membership changes adds */
export async function setupClusterOptions(
  node: BuiltNode,
  context: StageContext,
  logDirectory: string,
  wantsChanges: boolean,
): Promise<ClusterOptions> {
  const { spec, source } = node;
  const size = (await fixedSizeOf(spec)) ?? examinedCluster.voters.length;
  const hasSpare = wantsChanges && (await needsChangeCheck(node, size)) && (await allowsSpares(spec));
  return {
    ...examinedCluster,
    ...(await planOptionsForAdapter(spec.adapter)).times,
    runId: `api-${process.pid}-${randomBytes(4).toString('hex')}`,
    source,
    nodes: numberedNodes(size + Number(hasSpare)),
    voters: numberedNodes(size),
    readyTimeoutMs: readyTimeoutMs(context),
    env: spec.env,
    logDirectory,
  };
}

/**
 * Checks the adapter's membership changes, unless that is done. A pool calls for this first, because it shows no
 * progress of a single cluster, and deletes the logs.
 * @throws SetupError
 */
export async function ensureChangesChecked(node: BuiltNode, context: StageContext): Promise<void> {
  if (!(await needsChangeCheck(node))) return;
  const options = await setupClusterOptions(node, context, join(context.out, 'adapter-check', 'nodes'), true);
  await checkChangesAlone(toleratingCleanup(node, context), options, context);
}
