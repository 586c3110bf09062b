import { once } from 'node:events';
import { logLine } from './log-line.ts';

const parentPollIntervalMs = 500;
const parent = process.ppid;
const requests = ['SIGINT', 'SIGTERM'] as const;

let hangup: AbortSignal | undefined;

/**
 * Returns an AbortSignal that aborts when the terminal closes, or with RAFT_LAB_STOP_WITH_PARENT=1 when the parent
 * process (such as make) exits. The handler is never removed: both the shell and the kernel send SIGHUP, and the
 * second one must not end the process before it has written its reports.
 */
function watchForHangup(): AbortSignal {
  const controller = new AbortController();
  process.on('SIGHUP', (name) => controller.abort(name));
  if (process.env.RAFT_LAB_STOP_WITH_PARENT === '1')
    setInterval(() => {
      if (process.ppid !== parent) controller.abort('The parent process exited');
    }, parentPollIntervalMs).unref();
  return controller.signal;
}

interface Interrupt extends Disposable {
  readonly signal: AbortSignal;
  /** Until the result is disposed of, SIGINT and SIGTERM end the process at once. */
  suspend(): Disposable;
}

/**
 * Returns an AbortSignal that aborts on the first SIGINT or SIGTERM, or on a hangup. The run can then heal its
 * faults, stop and be checked. On a second SIGINT or SIGTERM the process exits immediately, and a watchdog process
 * removes the cluster.
 * @param action what the command does after the first signal, for the message
 */
export function interruptSignal(action = 'healing and stopping'): Interrupt {
  const controller = new AbortController();
  const stop = (cause: string): void => {
    if (controller.signal.aborted) return;
    logLine(`\n${cause}: ${action}. Press Ctrl-C again to exit immediately.`);
    controller.abort(cause);
  };
  let wasRequested = false;
  const onRequest = (name: string): void => {
    if (wasRequested) process.exit(130);
    wasRequested = true;
    stop(name);
  };
  const hungUp = (hangup ??= watchForHangup());
  const onHangup = (): void => stop(String(hungUp.reason));
  const listen = (method: 'on' | 'off'): void => {
    for (const name of requests) process[method](name, onRequest);
  };
  listen('on');
  if (hungUp.aborted) controller.abort(hungUp.reason);
  hungUp.addEventListener('abort', onHangup);
  return {
    signal: controller.signal,
    suspend() {
      listen('off');
      return { [Symbol.dispose]: () => listen('on') };
    },
    [Symbol.dispose]() {
      listen('off');
      hungUp.removeEventListener('abort', onHangup);
    },
  };
}

/** Resolves when the user stops a server, or on a hangup. */
export function untilStopped(): Promise<unknown> {
  const hungUp = (hangup ??= watchForHangup());
  if (hungUp.aborted) return Promise.resolve();
  return Promise.race([once(hungUp, 'abort'), ...requests.map((name) => once(process, name))]);
}
