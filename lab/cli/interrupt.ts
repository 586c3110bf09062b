import { logLine } from './log-line.ts';

const parentPollIntervalMs = 500;

/**
 * Returns an AbortSignal that aborts on the first SIGINT, SIGTERM or SIGHUP. The run can then heal its
 * faults, stop and be checked. On a second signal the process exits immediately, and a watchdog process
 * removes the cluster.
 *
 * With RAFT_LAB_STOP_WITH_PARENT=1, the AbortSignal also aborts when the parent process (such as make) exits.
 * @param action what the command does after the first signal, for the message
 */
export function interruptSignal(
  action = 'healing and stopping',
): Disposable & { readonly signal: AbortSignal } {
  const controller = new AbortController();
  const names = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  const interrupt = (name: string) => {
    if (controller.signal.aborted) process.exit(130);
    logLine(`\n${name}: ${action}. Press Ctrl-C again to exit immediately.`);
    controller.abort(name);
  };
  for (const name of names) process.on(name, interrupt);
  const parent = process.ppid;
  const watch =
    process.env.RAFT_LAB_STOP_WITH_PARENT === '1'
      ? setInterval(() => {
          if (process.ppid === parent || controller.signal.aborted) return;
          interrupt('The parent process exited');
        }, parentPollIntervalMs)
      : undefined;
  watch?.unref();
  return {
    signal: controller.signal,
    [Symbol.dispose]() {
      for (const name of names) process.off(name, interrupt);
      clearInterval(watch);
    },
  };
}
