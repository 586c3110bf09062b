import type { Cluster } from './cluster.ts';
import type { NodeId } from '../formats/history/history.ts';

/** A kill misses a node whose process is just being created, so it is repeated at this interval. */
const repeatMs = 20;

/**
 * Waits for `work`. If `signal` aborts meanwhile, kills the nodes, which ends every pending start, request and
 * RPC. So `work` ends at once and still cleans up, but its result then says nothing about the nodes.
 */
export async function killOnAbort<T>(
  cluster: Cluster,
  nodes: readonly NodeId[],
  signal: AbortSignal | undefined,
  work: Promise<T>,
): Promise<T> {
  const done = new AbortController();
  const killUntilDone = async (): Promise<void> => {
    while (!done.signal.aborted) {
      // A node that survives is reported when the cluster is disposed of.
      await Promise.allSettled(nodes.map((node) => cluster.kill(node)));
      await cluster.clock.sleep(repeatMs, done.signal).catch(() => undefined);
    }
  };
  let killing = signal?.aborted === true ? killUntilDone() : undefined;
  signal?.addEventListener('abort', () => void (killing = killUntilDone()), { signal: done.signal });
  try {
    return await work;
  } finally {
    done.abort();
    await killing;
  }
}
