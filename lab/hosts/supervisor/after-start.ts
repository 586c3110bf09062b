/** Repeats an adapter's `afterStart` for one incarnation of a node. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Adapter, LaunchSettings, NodeHandle } from '../../adapters/adapter.ts';
import { clientListeners } from '../../adapters/client-program/client-events.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import { retry } from '../../support/retry.ts';

/** `callMs` is generous, because a response with a secret to keep may come only once. */
const defaultLimits = { callMs: 30_000, firstStartMs: 40_000, laterStartMs: 5_000, pauseMs: 200 };

/**
 * Begins the calls, since the node's status may depend on them. Returns a function to call when the node is ready.
 * In a new cluster, that function waits for a success, and rejects with a `LabError` without one. Later starts do not
 * wait, because a fault may keep the calls from succeeding.
 * @param ended aborts when the node exits
 */
export function beginAfterStart(
  adapter: Pick<Adapter, 'afterStart'>,
  settings: LaunchSettings,
  handle: (timeoutMs: number) => NodeHandle,
  ended: AbortSignal,
  limits = defaultLimits,
): () => Promise<void> {
  const { id, token, isFirstStart = false, joins } = settings;
  let problem = 'no response';
  const mayRepeat = (error: unknown): boolean => {
    problem = messageOf(error);
    return true;
  };
  const attempt = async (): Promise<void> => {
    if (!ended.aborted) await adapter.afterStart?.(handle(limits.callMs), settings);
  };
  const finished = retry(attempt, mayRepeat, limits.pauseMs).then(() => false);
  const isLate = (ms: number): Promise<boolean> => Promise.race([finished, sleep(ms, true, { ref: false })]);
  async function reportIfLate(): Promise<void> {
    if (!(await isLate(limits.laterStartMs))) return;
    const message = `The adapter's afterStart was late for ${id}, so the store may only seem unavailable: ${problem}`;
    clientListeners.get(token)?.onStall({ node: id, message });
  }
  return async () => {
    if (!isFirstStart || joins) void reportIfLate();
    else if (await isLate(limits.firstStartMs))
      throw usage(`The adapter's afterStart keeps failing for ${id}: ${problem}`);
  };
}
