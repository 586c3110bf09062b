/**
 * The `kind` of the `limit` event for a node of course code that exited because the lab's own Go code cannot
 * support its design.
 */
export const unsupportedDesign = 'unsupported-design';

/**
 * The longest wait for something that the lab cannot observe, such as the first election of a store. Raft sets no such
 * limit. This one allows for the reconnect backoff of common RPC libraries.
 */
export const adapterLimitMs = 60_000;

/**
 * How long a store may show no progress before it counts as stalled, if the lab can observe its progress. hashicorp/raft
 * waits up to 10 s for an RPC on a dead connection, or before it repeats one. This is twice that.
 */
export const storeStallMs = 20_000;

/** The timeout of one membership request to a store, which may respond only after the new node has caught up. */
export const storeChangeMs = 15_000;

/** The contract's time limit for a new voter to catch up. */
export const catchUpMs = 30_000;
