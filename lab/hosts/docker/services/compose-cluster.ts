/** The cluster whose nodes are the services of a Compose file (docs/compose.md). */
import { isIP } from 'node:net';
import type Docker from 'dockerode';
import type { NodeId } from '../../../formats/history/history.ts';
import { usage } from '../../../support/lab-error.ts';
import type { Cluster, ClusterOptions, CreateCluster, NodeSource } from '../../../cluster/cluster.ts';
import type { NamedService } from '../../compose/model.ts';
import type { ComposeNode, ComposeProject } from '../../compose/read-compose.ts';
import { mountsOf } from '../../compose/storage.ts';
import { noDisks } from '../../../disks/disk.ts';
import { NodeLog } from '../../supervisor/node-log.ts';
import { createContainerCluster } from '../container-cluster.ts';
import type { ShowLine } from '../images/pull-image.ts';
import type { LabContainer } from '../lab-container.ts';
import type { NodeIdentity } from '../routed-containers.ts';
import { containerOfService, type Service } from './service-container.ts';
import { serviceImages } from './service-images.ts';
import { ServiceRunner } from './service-runner.ts';
import { createVolumes } from './service-volumes.ts';
import { StartOrder } from './start-order.ts';

interface PreparedProject {
  readonly engine: Docker;
  readonly nodes: readonly (ComposeNode & Service)[];
  readonly setup: readonly Service[];
}

const remedy = 'Use --image with an adapter that starts the nodes.';

/** Prepares the images once, for all clusters of this project. */
export async function prepareCompose(
  engine: Docker,
  project: ComposeProject,
  progress: ShowLine,
  signal?: AbortSignal,
): Promise<{ readonly create: CreateCluster; readonly source: NodeSource }> {
  progress(describeChoice(project));
  const imageOf = serviceImages(engine, project, progress, signal);
  async function prepare<Given extends NamedService>(
    services: readonly Given[],
  ): Promise<(Given & Service)[]> {
    const prepared = [];
    for (const service of services)
      prepared.push({ ...service, mounts: await mountsOf(project, service), image: await imageOf(service) });
    return prepared;
  }
  const [nodes, setup] = [await prepare(project.nodes), await prepare(project.setup)];
  const copied = [...nodes, ...setup]
    .flatMap(({ mounts }) => mounts)
    .flatMap((mount) => (mount.kind === 'volume' && mount.volume.copied === 'all' ? [mount.volume.key] : []));
  if (copied.length > 0)
    progress(`copying these folders, which must hold no old data: ${[...new Set(copied)].join(', ')}`);
  return {
    create: (options) => createComposeCluster({ engine, nodes, setup }, options),
    source: { kind: 'image', image: nodes[0]?.image ?? '' },
  };
}

function describeChoice({ model, nodes, setup }: ComposeProject): string {
  const started = [...nodes, ...setup].map(({ name }) => name);
  return Object.entries({
    nodes: nodes.map(({ name }, at) => `${name} (n${at + 1})`),
    setup: setup.map(({ name }) => name),
    'not started': Object.keys(model.services).filter((name) => !started.includes(name)),
  })
    .flatMap(([role, names]) => (names.length === 0 ? [] : [`${role}: ${names.join(', ')}`]))
    .join('; ');
}

async function createComposeCluster(project: PreparedProject, options: ClusterOptions): Promise<Cluster> {
  const { engine, nodes, setup } = project;
  const { runId, alone, nodes: ids } = options;
  if (alone !== undefined) throw usage(`A service of a Compose file cannot run among fake peers. ${remedy}`);
  const serviceOf = (id: NodeId): ComposeNode & Service => {
    const service = nodes[ids.indexOf(id)];
    if (service !== undefined && ids.length === nodes.length) return service;
    throw usage(
      `The plan has ${ids.length} nodes, but the Compose file has ${nodes.length}. Use a plan of that size.`,
    );
  };
  const identities = new Map(ids.map((id) => [id, identityOf(id, serviceOf(id), nodes)]));
  return createContainerCluster(
    engine,
    options,
    async ({ topology, resources }) => {
      await createVolumes(
        engine,
        runId,
        [...nodes, ...setup].flatMap(({ mounts }) => mounts),
      );
      const containerOf = (service: Service, id: NodeId, log: NodeLog): LabContainer =>
        topology.connect(containerOfService(engine, runId, service, log), { id, hosts: undefined });
      const order = new StartOrder(
        setup.map((service) => {
          const log = resources.use(new NodeLog(options, `setup-${service.name}`));
          return new ServiceRunner(engine, service, log, () => containerOf(service, ids[0] ?? '', log));
        }),
      );
      return {
        create: (other) => createComposeCluster(project, other),
        disks: noDisks('the lab does not know where a Compose service keeps its data', remedy),
        inherited: {},
        cancel: () => order.cancel(),
        hostOf({ id, log, launch }) {
          const service = serviceOf(id);
          const runner = new ServiceRunner(engine, service, log, () =>
            containerOf(service, id, log).withEnvironment(launch().environment),
          );
          order.addNode(runner);
          return {
            start: () => order.start(runner),
            exec: runner.exec,
            wipe: () =>
              Promise.reject(usage(`The lab cannot empty the disk of a Compose service. ${remedy}`)),
            diskBytes: () => Promise.resolve(undefined),
          };
        },
      };
    },
    identities,
  );
}

function identityOf(
  id: NodeId,
  { staticIp, hostNames, model }: ComposeNode,
  all: readonly ComposeNode[],
): NodeIdentity {
  const isIdTaken = all.some((node) => node.hostNames.includes(id));
  const extraHosts = model.extra_hosts.flatMap((entry) => {
    const [, host = '', ipAddress = ''] = /^(.*?)[=:](.*)$/.exec(entry) ?? [];
    return isIP(ipAddress) === 0 ? [] : [{ host, ipAddress }];
  });
  return { staticIp, hostNames: isIdTaken ? hostNames : [...hostNames, id], extraHosts };
}
