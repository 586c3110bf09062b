import type { Cluster } from '../cluster/cluster.ts';
import { waitReportIntervalMs } from '../formats/history/delays.ts';
import { hasWritten, isClientEvent } from '../formats/history/operations.ts';
import { cpuWaitMsMin, isExtremeLoad, isSpinning } from '../support/overload.ts';
import type { Recorder } from './recorder.ts';

/**
 * Records, once a second, how long processes on the nodes' machine waited for a CPU. While no write succeeds, it also
 * measures the CPU time of the nodes, which tells spinning nodes from starved ones.
 */
export async function recordLoad(
  cluster: Pick<Cluster, 'clock' | 'processorWaitMs' | 'loadPerCore' | 'measureNodesCpu'>,
  recorder: Recorder,
  signal: AbortSignal,
): Promise<void> {
  if (cluster.processorWaitMs === undefined) return;
  let writtenNs = -Infinity;
  recorder.onEvent((event) => {
    if (isClientEvent(event) && hasWritten(event)) writtenNs = event.time;
  });
  let recordedMs = cluster.processorWaitMs();
  let usedMs: (() => number) | undefined;
  while (!signal.aborted) {
    const fromNs = recorder.timeNs();
    await cluster.clock.sleep(waitReportIntervalMs, signal).catch(() => undefined);
    const waitedMs = cluster.processorWaitMs();
    const ms = Math.round(waitedMs - recordedMs);
    recordedMs = waitedMs;
    const hasProgress = writtenNs >= fromNs;
    const nodesCpuMs = hasProgress ? undefined : usedMs?.();
    usedMs = hasProgress ? undefined : (usedMs ?? cluster.measureNodesCpu?.());
    if (ms < cpuWaitMsMin && !isSpinning(nodesCpuMs ?? 0, waitReportIntervalMs)) continue;
    const loadPerCore = Math.round(cluster.loadPerCore?.() ?? 0);
    const value = {
      ms,
      ...(isExtremeLoad(loadPerCore) && { loadPerCore }),
      ...(nodesCpuMs !== undefined && { nodesCpuMs }),
    };
    recorder.observe({ f: 'processor-wait', value });
  }
}
