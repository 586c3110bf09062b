import type { ContainerRuntimeClient } from 'testcontainers';
import { getContainerRuntimeClient } from './testcontainers.ts';

export interface PublishedAddress {
  /** The address of the engine's machine on which to publish ports. */
  readonly bind: string;
  /** The host name or address at which the lab reaches those ports. */
  readonly host: string;
}

type Runtime = Pick<
  ContainerRuntimeClient['info']['containerRuntime'],
  'host' | 'hostIps' | 'operatingSystem'
>;

const loopback = '127.0.0.1';

export async function publishedAddress(): Promise<PublishedAddress> {
  const { info, container } = await getContainerRuntimeClient();
  const isRemote = Reflect.get(container.dockerode.modem, 'socketPath') === undefined;
  return narrowestAddress(info.containerRuntime, isRemote);
}

/**
 * Returns the narrowest address that the lab can reach. The API needs a token, but the links to the nodes do not.
 * @param isRemote whether the lab connects to the engine over TCP instead of through a socket file
 */
export function narrowestAddress(
  { host, hostIps, operatingSystem }: Runtime,
  isRemote: boolean,
): PublishedAddress {
  if (host === 'localhost' || host === loopback) return { bind: loopback, host: loopback };
  if (isRemote) return { bind: '0.0.0.0', host };
  // The lab runs in a container itself, and `host` is the engine's machine: the bridge's gateway, or a name from
  // TESTCONTAINERS_HOST_OVERRIDE. Docker Desktop forwards its own name for that machine to the loopback interface.
  const address = hostIps.find(({ family }) => family === 4)?.address ?? loopback;
  const isForwarded = operatingSystem.includes('Docker Desktop') && address !== host;
  return { bind: isForwarded ? loopback : address, host };
}
