/** A cache of single keys does not age with the log, so a store's miss is a loss only if it lasts. */
import { nodeOf } from '../../check/describe-operation.ts';
import { readsThatMiss } from '../../check/harms/missed-writes.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { storeStallMs } from '../../formats/history/limits.ts';
import type { RunContext } from '../run-context.ts';
import type { ReadBack } from './read-back.ts';

/** The pause doubles, so that thousands of lost keys are read only a few times. */
const firstPauseMs = 250;

/** Reads each key that misses a write again, until it shows the write or a store counts as stalled. */
export async function outwaitCaches(
  context: RunContext,
  readBacks: readonly ReadBack[],
  signal: AbortSignal,
): Promise<void> {
  const { clock, guarantees, recorder } = context;
  if (guarantees.keepsTimeLimits) return;
  const untilNs = clock.nowNs() + storeStallMs * 1e6;
  const leftMs = (): number => Math.ceil((untilNs - clock.nowNs()) / 1e6);
  for (let pauseMs = firstPauseMs, isLast = false; !isLast; pauseMs *= 2) {
    const missed = missedKeys(context, readBacks);
    if (missed.size === 0) return;
    recorder.observe({ f: 'read-again', value: { keys: new Set([...missed.values()].flat()).size } });
    await context.sleep(Math.max(0, recorder.hasAll ? Math.min(pauseMs, leftMs()) : leftMs()), signal);
    isLast = leftMs() <= 0 || signal.aborted;
    await Promise.all(
      [...missed].map(([reads, keys]) => reads.readAgain(keys, isLast, () => !signal.aborted)),
    );
  }
}

/** Without the whole history in memory, any key may miss a write. */
function missedKeys(
  { recorder }: RunContext,
  readBacks: readonly ReadBack[],
): Map<ReadBack, readonly string[]> {
  if (!recorder.hasAll)
    return new Map(readBacks.flatMap((reads) => (reads.served.length > 0 ? [[reads, reads.served]] : [])));
  const { events } = recorder;
  const ends = readBacks.map((reads, at): HistoryEvent => ({
    index: events.length + at,
    time: recorder.timeNs(),
    process: 'observer',
    type: 'info',
    ...reads.observation(false),
  }));
  const byNode = Map.groupBy(readsThatMiss([...events, ...ends]), nodeOf);
  return new Map(
    readBacks.flatMap((reads) => {
      const keys = byNode.get(reads.node)?.map(({ key }) => key);
      return keys === undefined ? [] : [[reads, keys]];
    }),
  );
}
