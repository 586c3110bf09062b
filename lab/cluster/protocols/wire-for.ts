import type { NodeId } from '../../formats/history/history.ts';
import { hashicorpRaft, type HashicorpRaft } from './hashicorp-raft/hashicorp-raft.ts';
import { rpcLines } from './rpc-lines.ts';
import type { Wire } from './wire.ts';

/** The protocols between nodes that the lab knows; `rpc` is that of `docs/rpc.md`. */
export type KnownWire = 'rpc' | 'etcd' | HashicorpRaft['library'] | HashicorpRaft;

export const libraries: readonly string[] = ['rpc', 'etcd', 'hashicorp-raft'] satisfies KnownWire[];

/** The protocol on single connections. That of etcd goes over HTTP, and has peers of its own. */
export function wireFor(
  wire: Exclude<KnownWire, 'etcd'> | undefined,
  names: ReadonlyMap<NodeId, string>,
): Wire {
  if (wire === undefined || wire === 'rpc') return rpcLines;
  return hashicorpRaft(names, typeof wire === 'string' ? { library: wire } : wire);
}

/** Whether the lab can read the messages between real nodes. */
export function isReadable(wire: KnownWire | undefined): boolean {
  return wire === 'rpc' || spokenOnLinks(wire) !== undefined;
}

/** The part of a library's protocol that the lab has to know to read it. */
export function spokenOnLinks(
  wire: KnownWire | undefined,
): 'etcd' | Pick<HashicorpRaft, 'library' | 'firstByte'> | undefined {
  if (wire === undefined || wire === 'rpc') return undefined;
  if (wire === 'etcd') return wire;
  if (typeof wire === 'string') return { library: wire };
  const { library, firstByte, tls } = wire;
  return tls === undefined ? { library, ...(firstByte !== undefined && { firstByte }) } : undefined;
}
