/**
 * The watchdog's process. It reads leftovers from the lab, a JSON line each. When the pipe breaks it clears
 * away those that were not released, and ends. It lives in a session of its own and ignores a terminal's
 * signals.
 */
import { createInterface } from 'node:readline';
import { parseJson } from '../../support/parse-json.ts';
import { clear, type Leftover, type WatchdogMessage } from './clear.ts';

/** The watchdog ends after this time, even if it has not finished. */
const clearTimeoutMs = 60_000;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) process.on(signal, () => undefined);

const leftovers = new Map<number, Leftover>();
const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  const message = parseJson(line) as WatchdogMessage | undefined;
  // The lab died within a line: nothing behind it was promised.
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
