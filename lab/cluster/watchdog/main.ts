/**
 * The watchdog process, which cleans up after the lab even if the lab is killed. The lab registers and
 * unregisters resources by writing JSON lines to this process's standard input. When that pipe closes, the
 * watchdog cleans up the resources that are still registered, and exits. It runs in its own Unix session and
 * ignores terminal signals.
 */
import { createInterface } from 'node:readline';
import { parseJson } from '../../support/parse-json.ts';
import { clear, type Leftover, type WatchdogMessage } from './clear.ts';

/** The time limit for the cleanup. The watchdog then exits even if the cleanup has not finished. */
const clearTimeoutMs = 60_000;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) process.on(signal, () => undefined);

const leftovers = new Map<number, Leftover>();
const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  const message = parseJson(line) as WatchdogMessage | undefined;
  // Invalid JSON means that the lab died while writing this line. Ignore the incomplete message.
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
