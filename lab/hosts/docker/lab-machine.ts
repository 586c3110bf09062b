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

/** The fields of the container engine's `/info` response that describe its machine. */
export interface EngineSystem {
  readonly OperatingSystem?: string;
  readonly DockerRootDir?: string;
}

export interface LabMachine {
  /** The address at which the lab listens for connections from Toxiproxy. */
  readonly host: string;
  /** The host name or address that Toxiproxy dials to reach `host`. */
  readonly name: string;
}

/**
 * Whether the container engine runs in a virtual machine. It does on every system but Linux. Docker Desktop
 * always uses one, even on Linux and WSL 2.
 */
export function isInVirtualMachine({ OperatingSystem: system = '' }: EngineSystem): boolean {
  return process.platform !== 'linux' || system.includes('Docker Desktop');
}

/**
 * Returns the addresses by which containers reach this machine. With a native container engine on Linux, this
 * machine is the gateway of the `front` network. From a virtual machine, its name is `host.docker.internal`.
 */
export function labMachineOf(system: EngineSystem, { front }: Pick<LabNetworks, 'front'>): LabMachine {
  if (isInVirtualMachine(system)) return { host: '127.0.0.1', name: 'host.docker.internal' };
  return { host: front.subnet.gateway, name: front.subnet.gateway };
}

export interface MachineRoute {
  readonly machine: LabMachine;
  readonly networks: LabNetworks;
  readonly server: Pick<StartedToxiproxy, 'toxiproxy' | 'urlOf' | 'restart'>;
}

/**
 * Checks that containers can reach the lab's machine. Listens on `port` and connects to that port through
 * Toxiproxy.
 * @returns the reason why the connection failed, or undefined if it succeeded
 */
export async function whyUnreachable(
  { machine: { host, name }, networks, server }: MachineRoute,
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
