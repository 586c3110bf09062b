import type Docker from 'dockerode';
import { getContainerRuntimeClient, Wait } from 'testcontainers';
import type { Toxiproxy } from 'toxiproxy-node-client';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { connectToxiproxy } from '../network/toxiproxy-client.ts';
import type { ContainerEnd, OutputSink } from './container-output.ts';
import { LabContainer } from './lab-container.ts';
import type { LabNetworks } from './networks.ts';
import { adminPort } from './ports.ts';

/**
 * How long the proxy may take to start. If Toxiproxy is unavailable, the lab uses its own proxy, which starts
 * slowly on a busy machine.
 */
const startupTimeoutMs = 60_000;
/** Both the interval and the timeout of a readiness probe. */
const probeMs = 250;

export interface StartedToxiproxy {
  readonly container: Docker.Container;
  readonly ended: Promise<ContainerEnd>;
  readonly toxiproxy: Toxiproxy;
  /**
   * Returns the URL at which the lab reaches a published container port, such as `http://127.0.0.1:32768`.
   */
  readonly urlOf: (port: number) => string;
}

export interface ToxiproxyOptions {
  readonly engine: Docker;
  readonly runId: string;
  readonly labels: Record<string, string>;
  readonly image: string;
  readonly networks: LabNetworks;
  /** The ports to publish, including the API's. */
  readonly ports: readonly number[];
  /** Receives Toxiproxy's output, which consists only of errors. */
  readonly log: OutputSink;
}

/**
 * Starts the run's single Toxiproxy container, connected to all the run's networks. Resolves when its API
 * responds. Rejects with `LabError('links')`.
 */
export async function startToxiproxy(options: ToxiproxyOptions): Promise<StartedToxiproxy> {
  const { engine, runId, labels, image, networks, ports, log } = options;
  const { host } = (await getContainerRuntimeClient()).info.containerRuntime;
  const isLocal = host === 'localhost' || host === '127.0.0.1';
  const container = new LabContainer(engine, image, log)
    .withName(`raft-lab-${runId}-toxiproxy`)
    .withLabels(labels)
    .withCommand([`-host=${networks.front.subnet.proxy}`, `-port=${adminPort}`])
    .withEnvironment({ LOG_LEVEL: 'fatal' })
    .withStaticAddresses([networks.front, ...networks.ofNode.values()], 'proxy')
    // A remote container engine must publish the ports on all interfaces, so that the lab can reach them.
    .withExposedPortsOn(isLocal ? '127.0.0.1' : '0.0.0.0', ports)
    // Turn off IP forwarding, so that the container does not route between the nodes' networks. Set no CPU
    // limit, because a throttled proxy would slow down all links.
    .withHostConfig({ Sysctls: { 'net.ipv4.ip_forward': '0' } })
    // With `allowInsecure` the probe gets its own HTTP agent, which ignores the machine's HTTP proxy.
    .withWaitStrategy(Wait.forHttp('/proxies', adminPort).withReadTimeout(probeMs).allowInsecure())
    .withStartupTimeout(startupTimeoutMs);
  const started = await container.start().catch((cause: unknown) => {
    throw new LabError('links', `The proxy (${image}) did not start: ${messageOf(cause)}`, { cause });
  });
  const urlOf = (port: number): string =>
    `http://${isLocal ? '127.0.0.1' : host}:${started.getMappedPort(port)}`;
  return {
    container: engine.getContainer(started.getId()),
    ended: container.waitForEnd(),
    toxiproxy: connectToxiproxy(urlOf(adminPort)),
    urlOf,
  };
}
