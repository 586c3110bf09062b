import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { chmod, chown } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { sentBytes } from '../../network/sent-bytes.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { runningNodes } from '../supervisor/launch.ts';
import { SupervisedCluster, type SupervisedClusterOptions } from '../supervisor/supervised-cluster.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import { ShortageWatch } from '../../os/limits/shortage-watch.ts';
import { killMarked } from '../../os/kill-all.ts';
import { ticksSinceBoot } from '../../os/proc.ts';
import { guardStrays } from '../../os/sandbox/guard-strays.ts';
import { isGradedCopy, sandboxFor } from '../../os/sandbox/sandbox.ts';
import { sandboxEnvironment } from '../../os/sandbox/variables.ts';
import { makeOutputPipes } from './output-pipe.ts';
import { processDisks } from './process-disks.ts';
import { processGroupOf } from '../../os/process-group.ts';
import { processHost } from './process-host.ts';
import { createProcessNetwork } from './process-network.ts';
import { Infrastructure } from './infrastructure.ts';
import { dataDirectoryIn, removeRunDirectory, runDirectoryOf } from '../../os/run-directory.ts';
import { createSteppers } from '../supervisor/steppers.ts';

/**
 * Creates a cluster of child processes. Each node runs in its own Unix session, and its
 * links go through a proxy in a separate process.
 * @throws LabError `usage` if `options.source` is not a command, and `port`, `links` or `environment` if the
 * cluster cannot be set up
 */
export const createProcessCluster = async (options: ClusterOptions): Promise<SupervisedCluster> => {
  await using building = new AsyncDisposableStack();
  const shortages = building.use(new ShortageWatch());
  try {
    return new SupervisedCluster(await prepare(options, shortages, building));
  } catch (error) {
    throw shortages.explain(error) ?? error;
  }
};

async function prepare(
  options: ClusterOptions,
  shortages: ShortageWatch,
  building: AsyncDisposableStack,
): Promise<SupervisedClusterOptions> {
  if (options.source.kind !== 'command') {
    throw usage(
      `the process cluster needs a command, but was given the image ${options.source.image}; specify a command, or use the docker cluster`,
    );
  }
  const { argv, directory = process.cwd(), isUntrusted = false } = options.source;
  const sandbox = isUntrusted || (await isGradedCopy(directory)) ? await sandboxFor(directory) : undefined;
  if (sandbox !== undefined && options.adapter !== undefined)
    throw usage(`${directory} is the copy of a graded submission, which runs without an adapter.`);
  const user = sandbox?.user;
  const infrastructure = Infrastructure.join(options, sandbox, building);
  const { spawn } = infrastructure;
  if (options.adapter !== undefined) await infrastructure.requireOwnHosts();

  // Start the proxy without waiting for the watchdog. If the lab dies before the watchdog is ready, the
  // proxy's standard input closes, and the proxy exits by itself.
  const starts = [
    Watchdog.start().then((started) => building.use(started)),
    createProcessNetwork(options, infrastructure, building),
  ] as const;
  // Wait for both starts, even if one fails. Otherwise the slower process could finish starting after the
  // cleanup, and would be left running.
  await Promise.allSettled(starts);
  const [watchdog, { proxy, addressesOf, namespaces, whyAssigned, ...network }] = await Promise.all(starts);
  if (proxy !== undefined)
    building.defer(watchdog.guard({ kind: 'process-group', ...processGroupOf(proxy.pid) }));
  const runDirectory = runDirectoryOf(options.runId);
  const token = randomBytes(16).toString('hex');
  watchdog.guard({ kind: 'directory', path: runDirectory });
  const variable = `RAFT_CLUSTER_TOKEN=${token}`;
  const markedTicks = ticksSinceBoot();
  const releaseMarked = watchdog.guard({ kind: 'environment', variable });
  building.defer(() => removeRunDirectory(runDirectory));
  building.use(guardStrays(sandbox, watchdog));
  const dataDirectoryOf = (node: NodeId) => dataDirectoryIn(runDirectory, node);
  for (const node of options.nodes) {
    mkdirSync(dataDirectoryOf(node), { recursive: true });
    if (user === undefined) continue;
    await chown(dataDirectoryOf(node), user.uid, user.gid);
    await chmod(dataDirectoryOf(node), 0o700);
    // The umask may have closed the way there.
    for (const above of [runDirectory, dirname(dataDirectoryOf(node))]) await chmod(above, 0o711);
  }
  const outputPipes = await makeOutputPipes(runDirectory, runningNodes(options), user, spawn);

  return {
    kind: 'process',
    create: createProcessCluster,
    options,
    token,
    shortages,
    ...network,
    proxy: proxy === undefined ? undefined : { name: 'built-in' },
    disks: await processDisks(options, runDirectory, user, spawn),
    steppers: await createSteppers(options, addressesOf, building, user),
    inherited: sandbox === undefined ? process.env : sandboxEnvironment(sandbox),
    addressesOf: (id) => ({ ...addressesOf(id), data: dataDirectoryOf(id) }),
    hostOf(hosted) {
      if (whyAssigned !== undefined)
        hosted.log.write(Buffer.from(`[raft-lab] using assigned links. ${whyAssigned}\n`));
      return processHost({
        ...hosted,
        command: argv,
        directory,
        sandbox,
        spawn,
        watchdog,
        dataDirectory: dataDirectoryOf(hosted.id),
        clientAddress: addressesOf(hosted.id).listenClient,
        namespace: namespaces?.get(hosted.id),
        hostsFile: join(runDirectory, hosted.id, 'hosts'),
        outputPipe: outputPipes.get(hosted.id),
      });
    },
    peerBytesSent: async () => sentBytes(options.nodes, (await proxy?.traffic()) ?? new Map()),
    async remove(supervisors) {
      const kills = await Promise.allSettled(supervisors.map((supervisor) => supervisor.kill()));
      // Do not throw if a kill failed: that error would hide the node's earlier start error. The watchdog
      // will try the kill again.
      if (kills.some(({ status }) => status === 'rejected')) return;
      // Also kill any other process that has this cluster's token in its environment. If a node asked an
      // external service to start a process, that process is not among the node's descendants.
      await killMarked(variable, markedTicks);
      releaseMarked();
    },
    resources: building,
  };
}
