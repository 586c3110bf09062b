import { randomBytes } from 'node:crypto';
import { Watchdog } from '../../../os/watchdog/watchdog.ts';
import { siblingModule } from '../../../support/sibling-module.ts';
import { removeLabelled } from '../remove-labelled.ts';

/** Returns a run id for the containers of a build. `cleanup` removes them, or the watchdog if the lab is killed. */
export async function guardBuild(cleanup: AsyncDisposableStack): Promise<string> {
  const runId = `build-${process.pid}-${randomBytes(4).toString('hex')}`;
  const remover = siblingModule(import.meta.url, '../remove-labelled');
  const watchdog = cleanup.use(await Watchdog.start());
  const release = watchdog.guard({ kind: 'command', argv: [process.execPath, remover, runId] });
  cleanup.defer(async () => {
    await removeLabelled(runId);
    release();
  });
  return runId;
}
