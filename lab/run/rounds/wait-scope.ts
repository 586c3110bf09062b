/** The nodes and the time of a wait, and the two ways to wait for what the history does not record. */
import type { NodeId } from '../../formats/history/history.ts';
import type { RunContext } from '../run-context.ts';

export interface WaitScope {
  readonly nodes: readonly NodeId[];
  readonly sinceNs: number;
  readonly withinMs: number;
}

/** One default heartbeat interval, which is short beside a wait of election timeouts. */
const pollIntervalMs = 50;

/** Returns the result of `listen`, or false if the time runs out. Its signal aborts in either case. */
export async function pushed<Seen>(
  context: RunContext,
  { withinMs }: WaitScope,
  listen: (signal: AbortSignal) => Promise<Seen | undefined>,
): Promise<Seen | false> {
  const over = new AbortController();
  const signal = AbortSignal.any([context.signal, over.signal]);
  try {
    return (
      (await Promise.race([listen(signal), context.sleep(withinMs, signal).then(() => undefined)])) ?? false
    );
  } finally {
    over.abort('over');
  }
}

/** Returns the first result of `look` that is not false, or false if the time runs out. */
export async function polled<Seen>(
  context: RunContext,
  { withinMs }: WaitScope,
  look: () => Promise<Seen | false>,
): Promise<Seen | false> {
  const untilNs = context.clock.nowNs() + withinMs * 1e6;
  for (;;) {
    const seen = await look();
    if (seen !== false || context.clock.nowNs() >= untilNs || context.signal.aborted) return seen;
    await context.sleep(pollIntervalMs);
  }
}
