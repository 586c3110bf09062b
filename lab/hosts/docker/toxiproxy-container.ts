import type Docker from 'dockerode';
import type { StartedTestContainer } from 'testcontainers';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { retry } from '../../support/retry.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { connectToxiproxy, type ToxiproxyClient } from '../../network/toxiproxy-client.ts';
import type { ContainerEnd, OutputSink } from './container-output.ts';
import { labelsOf } from './engine.ts';
import { LabContainer } from './lab-container.ts';
import type { LabNetworks } from './networks.ts';
import { adminPort, publishedPorts } from './ports.ts';
import { publishedAddress, type PublishedAddress } from './published-address.ts';
import { newApiToken, tokenVariable } from '../../network/api-token.ts';

/**
 * How long the proxy may take to start. If Toxiproxy is unavailable, the lab uses its own proxy, which starts
 * slowly on a busy machine.
 */
const startupTimeoutMs = 60_000;
const probeIntervalMs = 50;

export const proxyKernelSettings = {
  // The container must not route between the nodes' networks.
  'net.ipv4.ip_forward': '0',
  // Toxiproxy dials without a timeout, and cannot disable a proxy meanwhile. With this setting, a dial to a
  // container that has exited fails after three seconds instead of two minutes.
  'net.ipv4.tcp_syn_retries': '1',
};

export interface StartedToxiproxy {
  /** Returns Toxiproxy's process ID on the engine's machine. */
  readonly pid: () => number;
  /** Resolves with the exit code if Toxiproxy exits, unless `restart` is the cause. */
  readonly exited: Promise<number>;
  readonly toxiproxy: ToxiproxyClient;
  /** Returns the URL at which the lab reaches a port of the container, such as `http://127.0.0.1:32768`. */
  readonly urlOf: (port: number) => string;
  /** Replaces Toxiproxy with a new one, which has the same addresses but no proxies. */
  readonly restart: () => Promise<void>;
  /** Returns the latest restart, which may still be in progress. */
  readonly lastRestart: () => Promise<void> | undefined;
}

export interface ToxiproxyOptions {
  readonly engine: Docker;
  readonly options: ClusterOptions;
  readonly proxyImage: string;
  readonly networks: LabNetworks;
  /** If set, Toxiproxy uses this container's network and published ports, which then outlive a restart. */
  readonly router?: StartedTestContainer;
  /** Receives Toxiproxy's output, which consists only of errors. */
  readonly proxyLog: OutputSink;
}

/**
 * Starts the run's single Toxiproxy container, connected to all the run's networks. Resolves when its API
 * responds. Rejects with `LabError('links')`.
 */
export async function startToxiproxy(options: ToxiproxyOptions): Promise<StartedToxiproxy> {
  const { engine, proxyImage: image, networks, proxyLog: log, router } = options;
  const address = await publishedAddress();
  const exited = Promise.withResolvers<number>();
  const replaced = new WeakSet<StartedTestContainer>();
  const token = newApiToken();
  let pid = 0;
  let lastRestart: Promise<void> | undefined;

  const urlOf = (started: StartedTestContainer, port: number): string =>
    networks.isRouted
      ? `http://${networks.front.subnet.proxy}:${port}`
      : `http://${address.host}:${(router ?? started).getMappedPort(port)}`;

  const clientOf = (started: StartedTestContainer): ToxiproxyClient =>
    connectToxiproxy({ url: urlOf(started, adminPort), token });

  async function start(previous?: StartedTestContainer): Promise<StartedTestContainer> {
    const container = toxiproxyContainer(options, address, previous).withEnvironment({
      [tokenVariable]: token,
    });
    try {
      const started = await container.start();
      const ended = container.waitForEnd();
      void ended.then(({ code }) => {
        if (!replaced.has(started)) exited.resolve(code);
      });
      await waitForApi(clientOf(started), ended);
      pid = (await engine.getContainer(started.getId()).inspect()).State.Pid;
      return started;
    } catch (cause) {
      throw new LabError('links', `The proxy (${image}) did not start: ${messageOf(cause)}`, { cause });
    }
  }

  let current = await start();
  async function restart(): Promise<void> {
    log.write(Buffer.from('[raft-lab] restarting the proxy, because its API stopped responding\n'));
    replaced.add(current);
    // Restarting the same container would change its published ports.
    await engine.getContainer(current.getId()).remove({ force: true });
    current = await start(current);
  }

  return {
    pid: () => pid,
    exited: exited.promise,
    toxiproxy: clientOf(current),
    urlOf: (port) => urlOf(current, port),
    restart: () => (lastRestart = restart()),
    lastRestart: () => lastRestart,
  };
}

/** Testcontainers' own HTTP wait strategy would need a published port. */
async function waitForApi(toxiproxy: ToxiproxyClient, ended: Promise<ContainerEnd>): Promise<void> {
  const deadline = performance.now() + startupTimeoutMs;
  let end: ContainerEnd | undefined;
  void ended.then((value) => (end = value));
  const mayRepeat = (): boolean => end === undefined && performance.now() < deadline;
  await retry(() => toxiproxy.getAll(), mayRepeat, probeIntervalMs).catch((error: unknown) => {
    throw end === undefined ? error : new Error(`it exited with code ${end.code}. See toxiproxy.log.`);
  });
}

/** @param previous a container whose published ports the new one takes over */
function toxiproxyContainer(
  { engine, options, proxyImage, networks, proxyLog, router }: ToxiproxyOptions,
  address: PublishedAddress,
  previous: StartedTestContainer | undefined,
): LabContainer {
  // Set no CPU limit, because a throttled proxy would slow down all links.
  const container = new LabContainer(engine, proxyImage, proxyLog)
    .withName(`raft-lab-${options.runId}-toxiproxy`)
    .withLabels(labelsOf(options.runId))
    .withCommand([`-host=${networks.front.subnet.proxy}`, `-port=${adminPort}`])
    // Each chunk passes several goroutines. On one thread, that wakes no other CPU.
    .withEnvironment({ LOG_LEVEL: 'fatal', GOMAXPROCS: '1' });
  if (router !== undefined) return container.withNetworkOf(router);
  const ports = publishedPorts(networks, options);
  return container
    .withStaticAddresses([networks.front, ...networks.ofNode.values()], 'proxy')
    .withExposedPortsOn(address.bind, ports, previous && ((port) => previous.getMappedPort(port)))
    .withHostConfig({ Sysctls: proxyKernelSettings });
}
