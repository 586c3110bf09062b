/**
 * The `kind` of the `limit` event for a node of course code that exited because the lab's own Go code cannot
 * support its design.
 */
export const unsupportedDesign = 'unsupported-design';

/**
 * How long a store with an adapter may make no progress although no fault prevents it. Raft sets no such limit, and
 * the contract's limits do not bind the store. This one allows for the reconnect backoff of common RPC libraries.
 */
export const adapterLimitMs = 60_000;

/** The timeout of one membership request to a store, which may respond only after the new node has caught up. */
export const storeChangeMs = 15_000;
