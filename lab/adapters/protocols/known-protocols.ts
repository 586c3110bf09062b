import type { NodeId } from '../../formats/history/history.ts';
import { hashicorpRaft, type HashicorpRaft } from './hashicorp-raft/hashicorp-raft.ts';
import { rpcLines } from './rpc-lines.ts';
import type { PeerProtocol } from './peer-protocol.ts';

/** The peer protocols that the lab supports. `rpc` is the protocol of `docs/reference/rpc.md`. */
export type KnownProtocol = 'rpc' | 'etcd' | HashicorpRaft['library'] | HashicorpRaft;

export const protocolNames: readonly string[] = ['rpc', 'etcd', 'hashicorp-raft'] satisfies KnownProtocol[];

/** Returns the codec for a peer protocol. etcd has none, because it uses HTTP; `etcd-peers.ts` handles it. */
export function protocolFor(
  protocol: Exclude<KnownProtocol, 'etcd'> | undefined,
  names: ReadonlyMap<NodeId, string>,
): PeerProtocol {
  if (protocol === undefined || protocol === 'rpc') return rpcLines;
  return hashicorpRaft(names, typeof protocol === 'string' ? { library: protocol } : protocol);
}

/** Whether the lab can parse this protocol, and can therefore capture the messages between real nodes. */
export function isReadable(protocol: KnownProtocol | undefined): boolean {
  return protocol === 'rpc' || captureSettingsOf(protocol) !== undefined;
}

/**
 * Returns the settings that the message capture needs to parse a library's protocol. Returns undefined for
 * the protocol of `docs/reference/rpc.md`, which needs no settings, and for TLS connections, which cannot be parsed.
 */
export function captureSettingsOf(
  protocol: KnownProtocol | undefined,
): 'etcd' | Pick<HashicorpRaft, 'library' | 'firstByte'> | undefined {
  if (protocol === undefined || protocol === 'rpc') return undefined;
  if (protocol === 'etcd') return protocol;
  if (typeof protocol === 'string') return { library: protocol };
  const { library, firstByte, tls } = protocol;
  return tls === undefined ? { library, ...(firstByte !== undefined && { firstByte }) } : undefined;
}
