/** The entry point of a `DriverProcess`. */
import { once } from 'node:events';
import { chooseCluster } from '../../../hosts/choose-cluster.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { LocalDriver, type DrivenOptions } from '../driver.ts';
import type { DriverReport, DriverRequest, DriverSetup, SentError } from './messages.ts';

/** As often as the search loop asks whether a cluster may start. */
const loadIntervalMs = 100;

// The watchdog removes the clusters that a killed lab leaves behind.
process.once('disconnect', () => process.exit());

const send = (report: DriverReport): void => void process.send?.(report);
const logLine = (line: string): void => send({ kind: 'line', line });
const [{ spec, program, ...context }] = (await once(process, 'message')) as [DriverSetup];
const driver = new LocalDriver(await chooseCluster(spec, program, { logLine }), { ...context, logLine });
const running = new Map<number, AbortController>();

process.on('message', (request: DriverRequest) => {
  if (request.kind === 'run') void run(request.id, request.options);
  else if (request.kind === 'cancel') running.get(request.id)?.abort();
  else driver.stop(request.sparesSuspects);
});
setInterval(
  () => send({ kind: 'load', admits: driver.admits(), isSaturated: driver.isSaturated }),
  loadIntervalMs,
).unref();

async function run(id: number, options: DrivenOptions): Promise<void> {
  const cancel = new AbortController();
  running.set(id, cancel);
  try {
    const ended = await driver.run(options, cancel.signal);
    const { failure, removed: _, ...outcome } = ended.outcome;
    send({ kind: 'ended', id, run: { ...ended, outcome, failure: failure && sendable(failure) } });
  } catch (error) {
    send({ kind: 'threw', id, error: sendable(error) });
  } finally {
    running.delete(id);
  }
}

function sendable(error: unknown): SentError {
  return { code: error instanceof LabError ? error.code : 'environment', message: messageOf(error) };
}
