/**
 * What all container clusters share: Toxiproxy, the links and the cleanup. No traffic can bypass the fault injection.
 * The lab's own requests also pass through Toxiproxy. They use a separate network, the "front network".
 */
import { randomBytes } from 'node:crypto';
import type Docker from 'dockerode';
import type { NodeId } from '../../formats/history/history.ts';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import { prefersTransparentLinks } from '../../network/transparent/addresses.ts';
import { NodeLog } from '../supervisor/node-log.ts';
import { SupervisedCluster, type SupervisedClusterOptions } from '../supervisor/supervised-cluster.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import { assignedTopology } from './assigned-topology.ts';
import { watchEngine } from './engine-shortages.ts';
import { prepareProxyImage } from './images/proxy-image.ts';
import type { EngineSystem } from './lab-machine.ts';
import type { EngineCpus } from './limits.ts';
import { dataDirectory } from './node-volume.ts';
import { portOf } from './ports.ts';
import { removeLabelled } from './remove-labelled.ts';
import { startRoutedContainers, type NodeIdentity } from './routed-containers.ts';
import type { DockerTopology, TopologySetting } from './topology.ts';
import { transparentTopology } from './transparent-topology.ts';
import { needsTransparentLinks } from '../../adapters/addressing.ts';
import { removeRunDirectory, runDirectoryOf } from '../../os/run-directory.ts';
import { createSteppers } from '../supervisor/steppers.ts';
import { endEngineShell } from './engine-shell.ts';

type EngineInfo = EngineCpus & EngineSystem & { readonly SecurityOptions?: string[] };

interface Surroundings extends Pick<TopologySetting, 'resources'> {
  readonly topology: DockerTopology;
  readonly info: EngineInfo;
}

/** The containers of the nodes. Everything that they create has the run's label. */
export interface NodeContainers extends Pick<
  SupervisedClusterOptions,
  'create' | 'disks' | 'inherited' | 'hostOf'
> {
  /** Where the command's folder is mounted, if it is. */
  readonly mountedAt?: string | undefined;
  /** Called once every node has its host. */
  prepare?(): Promise<unknown>;
  /** Called before the cleanup. Resolves when no further container will be created. */
  cancel?(): Promise<unknown>;
}

/** On failure, removes everything that it created and rejects with a `LabError`. */
export async function createContainerCluster(
  engine: Docker,
  options: ClusterOptions,
  containersIn: (surroundings: Surroundings) => Promise<NodeContainers>,
  identities?: ReadonlyMap<NodeId, NodeIdentity>,
): Promise<Cluster> {
  const { runId, adapter } = options;
  if (adapter?.localhost === true)
    throw usage(
      'Nodes in containers cannot reach each other as localhost. Run them as processes, or remove "localhost" from the adapter.',
    );
  const [system, proxy] = await Promise.all([
    engine.info() as Promise<EngineInfo>,
    prepareProxyImage(engine),
  ]);
  await using resources = new AsyncDisposableStack();
  const shortages = resources.use(watchEngine(engine, system));
  const watchdog = resources.use(await Watchdog.start());
  const remover = siblingModule(import.meta.url, './remove-labelled');
  const release = watchdog.guard({ kind: 'command', argv: [process.execPath, remover, runId] });
  resources.defer(() => endEngineShell(runId));
  if (options.stepping !== undefined) {
    watchdog.guard({ kind: 'directory', path: runDirectoryOf(runId) });
    resources.defer(() => removeRunDirectory(runDirectoryOf(runId)));
  }
  try {
    const proxyLog = resources.use(new NodeLog(options, 'toxiproxy'));
    const setting = { engine, system, options, proxyImage: proxy.image, proxyLog, watchdog, resources };
    const topology = await chooseTopology(setting, identities);
    const { networks, server, links, fakePeers, captureSkipped, peerBytesSent } = topology;
    const containers = await containersIn({ topology, info: system, resources });
    let isRemoved = false;
    const failure = Promise.withResolvers<LabError>();
    const fail = (error: LabError): void => {
      if (!isRemoved) failure.resolve(error);
    };
    void topology.failure?.then(fail);
    void server.exited.then((code) => {
      const problem = `The proxy between the nodes exited with code ${code}. See toxiproxy.log, and run again.`;
      fail(new LabError('links', problem));
    });
    const cluster = new SupervisedCluster({
      ...containers,
      kind: 'docker',
      steppers: await createSteppers(options, (id) => topology.addressesOf(id), resources),
      options,
      token: randomBytes(16).toString('hex'),
      links,
      captureSkipped,
      shortages,
      proxy,
      failure: failure.promise,
      addressesOf: (id) => ({
        ...topology.addressesOf(id),
        data: dataDirectory,
        mountedAt: containers.mountedAt,
      }),
      originOf: (node, via) => server.urlOf(portOf(networks, node, via)),
      // Counts that come from the network interfaces also include responses to clients.
      peerBytesSent,
      fakePeersOf: fakePeers && (() => fakePeers),
      async remove(supervisors) {
        isRemoved = true;
        await containers.cancel?.();
        await removeLabelled(runId);
        const starting = [
          ...supervisors.map((supervisor) => supervisor.starting),
          server.lastRestart(),
        ].filter((start) => start !== undefined);
        if (starting.length > 0) {
          // A node or proxy that was still starting may have created its container after the cleanup above.
          await Promise.allSettled(starting);
          await removeLabelled(runId);
        }
        release();
      },
      resources,
    });
    // The cluster now owns the resources, and must release them if a container cannot be prepared.
    await containers.prepare?.().catch(async (error: unknown) => {
      await cluster[Symbol.asyncDispose]();
      throw error;
    });
    return cluster;
  } catch (error) {
    const known = shortages.explain(error) ?? error;
    if (known instanceof LabError) throw known;
    throw new LabError('engine', `The container engine could not set up the cluster: ${messageOf(error)}`, {
      cause: error,
    });
  }
}

async function chooseTopology(
  setting: TopologySetting,
  identities: ReadonlyMap<NodeId, NodeIdentity> | undefined,
): Promise<DockerTopology> {
  const { options, proxyLog } = setting;
  if (!prefersTransparentLinks(options)) return assignedTopology(setting);
  return startRoutedContainers(setting, identities).then(
    (network) => transparentTopology(setting, network),
    async (error: unknown) => {
      if (needsTransparentLinks(options.adapter ?? {})) throw error;
      proxyLog.note(`[raft-lab] using assigned links. ${messageOf(error)}`);
      await removeLabelled(options.runId);
      return assignedTopology(setting);
    },
  );
}
