/** The cluster whose nodes are the services of a Compose file (docs/test/compose.md). */
import { isIP } from 'node:net';
import type Docker from 'dockerode';
import type { NodeId } from '../../../formats/history/history.ts';
import { usage } from '../../../support/lab-error.ts';
import type { Cluster, ClusterOptions, CreateCluster, NodeSource } from '../../../cluster/cluster.ts';
import { dataVolumesOf, requireSeparateCopies, volumeMountsOf } from '../../compose/data-volumes.ts';
import { describeServices, describeStorage } from '../../compose/describe-choices.ts';
import type { NamedService } from '../../compose/model.ts';
import type { ComposeNode, ComposeProject } from '../../compose/read-compose.ts';
import { mountsOf, requireKeptFiles } from '../../compose/storage.ts';
import type { Disk } from '../../../disks/disk.ts';
import { NodeLog } from '../../supervisor/node-log.ts';
import { createContainerCluster } from '../container-cluster.ts';
import type { ShowLine } from '../images/pull-image.ts';
import type { LabContainer } from '../lab-container.ts';
import type { NodeIdentity } from '../routed-containers.ts';
import { containerOfService, type PreparedService } from './service-container.ts';
import { serviceDisks, type StoringService } from './service-disks.ts';
import { serviceHost } from './service-host.ts';
import { serviceImages } from './service-images.ts';
import { ServiceRunner } from './service-runner.ts';
import { ServiceVolumes } from './service-volumes.ts';
import { StartOrder } from './start-order.ts';

interface PreparedProject {
  readonly engine: Docker;
  readonly nodes: readonly (ComposeNode & PreparedService)[];
  readonly setup: readonly PreparedService[];
  readonly dataFolders: ComposeProject['dataFolders'];
}

/** Prepares the images once, for all clusters of this project. */
export async function prepareCompose(
  engine: Docker,
  project: ComposeProject,
  progress: ShowLine,
  signal?: AbortSignal,
): Promise<{ readonly create: CreateCluster; readonly source: NodeSource }> {
  for (const line of describeServices(project)) progress(line);
  requireKeptFiles(project);
  const imageOf = serviceImages(engine, project, progress, signal);
  async function prepare<Given extends NamedService>(
    services: readonly Given[],
  ): Promise<(Given & PreparedService)[]> {
    const prepared = [];
    for (const service of services) {
      const image = await imageOf(service);
      const config = (await engine.getImage(image).inspect()).Config as {
        readonly Volumes?: object | null;
      } | null;
      prepared.push({
        ...service,
        image,
        mounts: await mountsOf(project, service, Object.keys(config?.Volumes ?? {})),
      });
    }
    return prepared;
  }
  const [nodes, setup] = [await prepare(project.nodes), await prepare(project.setup)];
  requireSeparateCopies([...nodes, ...setup]);
  for (const line of describeStorage(project, nodes, setup)) progress(line);
  const { dataFolders } = project;
  return {
    create: (options) => createComposeCluster({ engine, nodes, setup, dataFolders }, options),
    source: { kind: 'image', image: nodes[0]?.image ?? '' },
  };
}

async function createComposeCluster(project: PreparedProject, options: ClusterOptions): Promise<Cluster> {
  const { engine, nodes, dataFolders } = project;
  const { runId, alone, nodes: ids } = options;
  if (alone !== undefined)
    throw usage(
      'A service of a Compose file cannot run among fake peers. Use --image with an adapter that starts the nodes.',
    );
  const serviceOf = (id: NodeId): ComposeNode & PreparedService & StoringService => {
    const service = nodes[ids.indexOf(id)];
    if (service !== undefined && ids.length === nodes.length)
      return { ...service, data: dataVolumesOf(service, nodes, dataFolders) };
    throw usage(
      `The plan has ${ids.length} nodes, but the Compose file has ${nodes.length}. Use a plan of that size.`,
    );
  };
  const identities = new Map(ids.map((id) => [id, identityOf(id, serviceOf(id), nodes)]));
  return createContainerCluster(
    engine,
    options,
    async ({ topology, resources }) => {
      const disks = await serviceDisks(engine, options, new Map(ids.map((id) => [id, serviceOf(id)])));
      const volumes = new ServiceVolumes(engine, runId, disks.directories);
      await volumes.create([...nodes, ...project.setup].flatMap(volumeMountsOf).map(({ volume }) => volume));
      // A power cut must not lose what the lab, an image or a setup service has put on a disk.
      const containerOf = (service: PreparedService, id: NodeId, log: NodeLog, disk?: Disk): LabContainer =>
        topology.connect(
          containerOfService(engine, runId, service, volumes, log, async () => disk?.flush()),
          { id, hosts: undefined },
        );
      const setup = project.setup.map((service) => {
        const log = resources.use(new NodeLog(options, `setup-${service.name}`));
        return new ServiceRunner(engine, service, log, () => containerOf(service, ids[0] ?? '', log));
      });
      const order = new StartOrder(setup, () =>
        Promise.all([...disks.disks.values()].map((disk) => disk.flush())),
      );
      return {
        create: (other) => createComposeCluster(project, other),
        disks,
        inherited: {},
        cancel: () => order.cancel(),
        hostOf({ id, log, launch, disk }) {
          const service = serviceOf(id);
          const runner = new ServiceRunner(engine, service, log, () =>
            containerOf(service, id, log, disk).withEnvironment(launch().environment),
          );
          order.addNode(runner);
          const isDeclared = dataFolders !== undefined;
          return serviceHost({ engine, service, runner, setup, order, volumes, disk, isDeclared });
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
