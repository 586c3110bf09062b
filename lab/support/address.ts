import type { AddressInfo, Server } from 'node:net';

export function parseAddress(text: string): { readonly host: string; readonly port: number } {
  const { hostname: host, port } = new URL(`tcp://${text}`);
  return { host, port: Number(port) };
}

/** Returns the address on which a server listens, as `host:port`. */
export function addressOf(server: Pick<Server, 'address'>): string {
  const { address, port } = server.address() as AddressInfo;
  return `${address}:${port}`;
}
