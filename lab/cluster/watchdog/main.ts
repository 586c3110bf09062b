/**
 * The watchdog process. It reads leftovers from the lab as JSON lines. When the pipe closes, it cleans up
 * those that were not released, and exits. It runs in its own session and ignores terminal signals.
 */
import { createInterface } from 'node:readline';
import { parseJson } from '../../support/parse-json.ts';
import { clear, type Leftover, type WatchdogMessage } from './clear.ts';

/** The watchdog exits after this time, even if the cleanup has not finished. */
const clearTimeoutMs = 60_000;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) process.on(signal, () => undefined);

const leftovers = new Map<number, Leftover>();
const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  const message = parseJson(line) as WatchdogMessage | undefined;
  // The lab died in the middle of this line, so its `guard` call never returned.
  if (message === undefined) return;
  if ('release' in message) leftovers.delete(message.release);
  else leftovers.set(message.id, message.guard);
});
lines.on('close', () => {
  setTimeout(() => process.exit(1), clearTimeoutMs).unref();
  void clear([...leftovers.values()]).then((failures) => process.exit(failures.length === 0 ? 0 : 1));
});
process.stdin.on('error', () => lines.close());
process.stdout.on('error', () => undefined).write('watching\n');
