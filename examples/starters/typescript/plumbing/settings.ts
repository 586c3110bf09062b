/** The settings that the lab passes in the environment (docs/reference/contract.md). */

export interface Address {
  host: string;
  port: number;
}

function setting(name: string, fallback?: string): string {
  const value = process.env[name] ?? fallback;
  if (value === undefined) throw new Error(`${name} is not set: start the node with raft-lab verify`);
  return value;
}

function addressOf(text: string): Address {
  const colon = text.lastIndexOf(':');
  return { host: text.slice(0, colon), port: Number(text.slice(colon + 1)) };
}

export const ME = setting('RAFT_ID');
/** The initial voters, including this node. Empty for a node that waits to be added. */
export const VOTERS: readonly string[] = setting('RAFT_VOTERS', '').split(',').filter(Boolean);
export const HEARTBEAT_MS = Number(setting('RAFT_HEARTBEAT_MS', '50'));
const electionRange = setting('RAFT_ELECTION_MS', '150-300').split('-');
export const ELECTION_MIN_MS = Number(electionRange[0]);
export const ELECTION_MAX_MS = Number(electionRange[1]);
export const SNAPSHOT_ENTRIES = Number(setting('RAFT_SNAPSHOT_ENTRIES', '100'));

/** Every node that may ever join, with the address at which this node dials it. */
export const ADDRESSES = new Map<string, Address>();
for (const part of setting('RAFT_PEERS').split(',')) {
  const [name = '', address = ''] = part.split('=');
  ADDRESSES.set(name, addressOf(address));
}
export const LISTEN_PEER = addressOf(setting('RAFT_LISTEN_PEER'));
export const LISTEN_CLIENT = addressOf(setting('RAFT_LISTEN_CLIENT'));
export const DATA = setting('RAFT_DATA');
export const CLUSTER_TOKEN = setting('RAFT_CLUSTER_TOKEN', '');
export const IS_TRACING = setting('RAFT_TRACE', '') === 'on';
