/**
 * The watchdog process, which cleans up after the lab even if the lab is killed. The lab writes each
 * `WatchdogMessage` as a JSON line to this process's standard input. When that pipe closes, the watchdog
 * cleans up the resources that are still registered, and exits. It runs in its own Unix session and ignores
 * terminal signals.
 */
import { createInterface } from 'node:readline';
import { parseJson } from '../../support/parse-json.ts';
import { clear, type Leftover, type WatchdogMessage } from './clear.ts';

/** The time limit for the last cleanup. The watchdog then exits even if the cleanup has not finished. */
const clearTimeoutMs = 60_000;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) process.on(signal, () => undefined);

const leftovers = new Map<number, Leftover>();
const cleanups = new Set<Promise<Error[]>>();

async function clearNow(ids: readonly number[]): Promise<void> {
  const cleanup = clear(ids.flatMap((id) => leftovers.get(id) ?? []));
  for (const id of ids) leftovers.delete(id);
  cleanups.add(cleanup);
  await cleanup;
  cleanups.delete(cleanup);
}

const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  const message = parseJson(line) as WatchdogMessage | undefined;
  // Invalid JSON means that the lab died while writing this line. Ignore the incomplete message.
  if (message === undefined) return;
  if ('release' in message) leftovers.delete(message.release);
  else if ('guard' in message) leftovers.set(message.id, message.guard);
  else void clearNow(message.clear).then(() => process.stdout.write(`${message.id}\n`));
});
lines.on('close', () => {
  setTimeout(() => process.exit(1), clearTimeoutMs).unref();
  void Promise.all([...cleanups, clear([...leftovers.values()])]).then(() => process.exit(0));
});
process.stdin.on('error', () => lines.close());
process.stdout.on('error', () => undefined);
