import type Docker from 'dockerode';
import { getContainerRuntimeClient } from 'testcontainers';
import type { Toxiproxy } from 'toxiproxy-node-client';
import { retry } from '../../retry.ts';
import { connectToxiproxy } from '../../links/toxiproxy-client.ts';
import { LabError } from '../../lab-error.ts';
import type { NodeLog } from '../node-log.ts';
import { createContainer } from './lab-container.ts';
import type { LabNetworks } from './networks.ts';
import { adminPort, publishedPorts } from './ports.ts';
import { startContainer, type ContainerEnd } from './start-container.ts';

/** The lab's own proxy takes its time to start on a busy machine. */
const readyLimitMs = 60_000;
const pollMs = 20;

export interface StartedToxiproxy {
  readonly container: Docker.Container;
  readonly ended: Promise<ContainerEnd>;
  readonly toxiproxy: Toxiproxy;
  /** The lab's address for a published port, such as `http://127.0.0.1:32768`. */
  readonly urlOf: (port: number) => string;
}

export interface ToxiproxyOptions {
  readonly engine: Docker;
  readonly runId: string;
  readonly labels: Record<string, string>;
  readonly image: string;
  readonly networks: LabNetworks;
  /** For Toxiproxy's output; it prints only errors. */
  readonly log: NodeLog;
}

/**
 * Starts the one Toxiproxy of a run, on all its networks. Resolves when its API answers. Rejects with
 * `LabError('links')`.
 */
export async function startToxiproxy(options: ToxiproxyOptions): Promise<StartedToxiproxy> {
  const { engine, runId, labels, image, networks, log } = options;
  const { host } = (await getContainerRuntimeClient()).info.containerRuntime;
  const isLocal = host === 'localhost' || host === '127.0.0.1';
  const container = await createContainer({
    engine,
    image,
    name: `raft-lab-${runId}-toxiproxy`,
    labels,
    command: [`-host=${networks.front.subnet.proxy}`, `-port=${adminPort}`],
    env: { LOG_LEVEL: 'fatal' },
    networks: [networks.front, ...networks.ofNode.values()],
    place: 'proxy',
    // An engine behind DOCKER_HOST publishes to the network between it and us; there is no other way in.
    publish: { ports: publishedPorts(networks), hostAddress: isLocal ? '127.0.0.1' : '0.0.0.0' },
    // Toxiproxy must not route: a node's packets to addresses beyond its network go nowhere. Its processor
    // time has no bound, which would be an unplanned fault on all links.
    hostConfig: { Sysctls: { 'net.ipv4.ip_forward': '0' } },
  });
  const { ended } = await startContainer(engine, container, log);
  return { container, ended, ...(await untilAnswering(container, isLocal ? '127.0.0.1' : host)) };
}

async function untilAnswering(container: Docker.Container, host: string) {
  const connect = async () => {
    const { Ports: ports } = (await container.inspect()).NetworkSettings;
    const urlOf = (port: number): string => `http://${host}:${ports[`${port}/tcp`]?.[0]?.HostPort}`;
    const toxiproxy = connectToxiproxy(urlOf(adminPort));
    await toxiproxy.getAll();
    return { toxiproxy, urlOf };
  };
  const deadline = performance.now() + readyLimitMs;
  return retry(connect, () => performance.now() <= deadline, pollMs).catch((cause: unknown) => {
    throw new LabError('links', `Toxiproxy did not answer within ${readyLimitMs / 1000} s of its start.`, {
      cause,
    });
  });
}
