/**
 * Finds out how Toxiproxy's container can connect to the machine that runs the lab. The fake peers and the
 * proxy that captures messages listen on that machine.
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { messageOf } from '../../support/lab-error.ts';
import type { LabNetworks } from './networks.ts';
import { probePort } from './ports.ts';
import type { StartedToxiproxy } from './toxiproxy-container.ts';

/**
 * How long to wait for the test connection from Toxiproxy. It takes a millisecond, or seconds under load. If
 * it does not arrive in this time, a firewall is probably blocking it.
 */
const probeTimeoutMs = 5_000;

/** The operating system field of the container engine's `/info` response. */
export interface EngineSystem {
  readonly OperatingSystem?: string;
}

export interface LabMachine {
  /** The address at which the lab listens for connections from Toxiproxy. */
  readonly host: string;
  /** The host name or address that Toxiproxy dials to reach `host`. */
  readonly name: string;
  /** Whether the lab can reach Toxiproxy's container addresses directly, and not only its published ports. */
  readonly reachesContainers: boolean;
}

/**
 * Returns the addresses by which containers reach this machine. With a native container engine on Linux, this
 * machine is the gateway of the `front` network. On other systems, the engine runs in a virtual machine, and
 * containers use the name `host.docker.internal`. Docker Desktop always uses a virtual machine, even on Linux
 * and WSL 2.
 */
export function labMachineOf(
  { OperatingSystem: system = '' }: EngineSystem,
  { front }: Pick<LabNetworks, 'front'>,
): LabMachine {
  if (process.platform !== 'linux' || system.includes('Docker Desktop'))
    return { host: '127.0.0.1', name: 'host.docker.internal', reachesContainers: false };
  const { gateway } = front.subnet;
  return { host: gateway, name: gateway, reachesContainers: true };
}

export interface Route {
  readonly machine: LabMachine;
  readonly networks: LabNetworks;
  readonly server: Pick<StartedToxiproxy, 'toxiproxy' | 'urlOf'>;
}

/**
 * Checks that containers can reach the lab's machine. Listens on `port` and connects to that port through
 * Toxiproxy.
 * @returns the reason why the connection failed, or undefined if it succeeded
 */
export async function whyUnreachable(
  { machine: { host, name }, networks, server }: Route,
  port: number,
  timeoutMs = probeTimeoutMs,
): Promise<string | undefined> {
  const listener = createServer((socket) => socket.destroy());
  try {
    await once(listener.listen(port, host), 'listening');
  } catch (error) {
    return `the lab cannot listen on the containers' network (${messageOf(error)}), as with rootless Docker or a remote engine`;
  }
  await using _ = listener;
  const listen = `${networks.front.subnet.proxy}:${probePort}`;
  const probe = await server.toxiproxy.createProxy({
    name: 'probe',
    listen,
    upstream: `${name}:${port}`,
    enabled: true,
  });
  const probeAddress = new URL(server.urlOf(probePort));
  const socket = connect(Number(probeAddress.port), probeAddress.hostname).on('error', () => undefined);
  try {
    await once(listener, 'connection', { signal: AbortSignal.timeout(timeoutMs) });
  } catch {
    // Leave the probe's proxy in place: removing a proxy blocks while Toxiproxy is still trying to connect.
    return `containers cannot connect to this machine at ${name}:${port}, probably because of a firewall`;
  } finally {
    socket.destroy();
  }
  await probe.remove();
  return undefined;
}
