import { runAs } from '../sandbox-user.ts';
import type { Watchdog } from '../watchdog/watchdog.ts';
import type { Sandbox } from './sandbox.ts';

/**
 * An unconfined submission can start processes that look unrelated to it. Under root, its user gives them away. They are
 * killed when that user's last guard is disposed of, or when the lab dies.
 */
export function guardStrays(sandbox: Sandbox | undefined, watchdog: Watchdog): AsyncDisposable {
  const cleanup = new AsyncDisposableStack();
  if (sandbox?.user === undefined || sandbox.isConfined) return cleanup;
  cleanup.defer(watchdog.guard({ kind: 'user', uid: sandbox.user.uid }));
  cleanup.use(runAs(sandbox.user));
  return cleanup;
}
