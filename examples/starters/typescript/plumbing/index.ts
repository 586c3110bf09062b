/** Everything in a node that is not Raft. README.md describes the names that raft.ts imports. */
export { batch } from './batch.ts';
export { Client } from './client.ts';
export { now, trace } from './events.ts';
export { Journal } from './journal.ts';
export { Registers, type RegistersDump } from './registers.ts';
export { send } from './rpc.ts';
export { ELECTION_MAX_MS, ELECTION_MIN_MS, HEARTBEAT_MS, ME, SNAPSHOT_ENTRIES, VOTERS } from './settings.ts';
export type * from './types.ts';
