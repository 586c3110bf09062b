/** The limit on a node's disk usage, and the monitor that kills a node that exceeds it. */
import { setTimeout as sleep } from 'node:timers/promises';

const mebibyte = 2 ** 20;

/** The limit for all files in `RAFT_DATA` together. A node that compacts its log needs a few MiB. */
export const diskBytesMax = 1_024 * mebibyte;

const checkIntervalsMs = { alone: 1_000, pooled: 5_000 };
/**
 * After each check, the monitor sleeps at least this many times as long as the check took. Measuring many
 * files is slow, so this caps the share of time that the monitor spends measuring.
 */
const idleFactor = 9;

export interface LimitedNode {
  /** Returns the node's current disk usage, or undefined if it is unknown. */
  diskBytes(): Promise<number | undefined>;
  /** Kills the node if it is running. The cluster reports this as an exit, with `limit` as the reason. */
  killForLimit(limit: string): Promise<void>;
}

/** Checks the disk usage of all nodes periodically. Dispose of the result to stop the checks. */
export function watchDisks(
  nodes: readonly LimitedNode[],
  bytesMax = diskBytesMax,
  isPooled = false,
): Disposable {
  const checkIntervalMs = checkIntervalsMs[isPooled ? 'pooled' : 'alone'];
  const over = new AbortController();
  const limit = `it stored more than ${bytesMax / mebibyte} MiB in RAFT_DATA`;
  const check = async (node: LimitedNode): Promise<void> => {
    if (((await node.diskBytes()) ?? 0) >= bytesMax && !over.signal.aborted) await node.killForLimit(limit);
  };
  const watch = async (): Promise<void> => {
    while (!over.signal.aborted) {
      const beganMs = performance.now();
      // Ignore errors, because a failed measurement is not the node's fault. The next round tries again.
      await Promise.allSettled(nodes.map(check));
      const restMs = Math.max(checkIntervalMs, idleFactor * (performance.now() - beganMs));
      await sleep(restMs, undefined, { signal: over.signal, ref: false }).catch(() => undefined);
    }
  };
  void watch();
  return { [Symbol.dispose]: () => over.abort() };
}
