/** How much a node may keep on its disk, and the watch that ends a node which keeps more. */
import { setTimeout as sleep } from 'node:timers/promises';

const mebibyte = 2 ** 20;

/** In `RAFT_DATA`, in all files together. A node that compacts its log needs a few MiB. */
export const diskBytesMax = 1_024 * mebibyte;

const lookEveryMs = 1_000;
/** After a look the watch rests this many times as long as the look took. Many files take long to add up. */
const restsPerLook = 9;

export interface LimitedNode {
  /** Bytes that the node keeps now; undefined if unknown. */
  diskBytes(): Promise<number | undefined>;
  /** Ends the node, if it runs, for breaking this limit. Its cluster reports an exit. */
  endForLimit(limit: string): Promise<void>;
}

/** Looks at the disks of all nodes together, again and again, until it is disposed of. */
export function watchDisks(nodes: readonly LimitedNode[], bytesMax = diskBytesMax): Disposable {
  const over = new AbortController();
  const limit = `it kept more than ${bytesMax / mebibyte} MiB in RAFT_DATA`;
  const look = async (node: LimitedNode): Promise<void> => {
    if (((await node.diskBytes()) ?? 0) >= bytesMax && !over.signal.aborted) await node.endForLimit(limit);
  };
  const watch = async (): Promise<void> => {
    while (!over.signal.aborted) {
      const beganMs = performance.now();
      // A look that fails says nothing about the node: the next one may.
      await Promise.allSettled(nodes.map(look));
      const restMs = Math.max(lookEveryMs, restsPerLook * (performance.now() - beganMs));
      await sleep(restMs, undefined, { signal: over.signal, ref: false }).catch(() => undefined);
    }
  };
  void watch();
  return { [Symbol.dispose]: () => over.abort() };
}
