/** Loads a submission as a guest. It always runs in processes of its own, with the rights of its real nodes. */
import { randomUUID } from 'node:crypto';
import { argvOf } from '../../../cluster/node-spec.ts';
import type { Manifest } from '../../../formats/manifest.ts';
import { withTypeScriptNode } from '../../../hosts/process/typescript-command.ts';
import { killMarked } from '../../../os/kill-all.ts';
import { confine } from '../../../os/sandbox/confine.ts';
import { guardStrays } from '../../../os/sandbox/guard-strays.ts';
import { sandboxFor, withGrants } from '../../../os/sandbox/sandbox.ts';
import { sandboxEnvironment } from '../../../os/sandbox/variables.ts';
import { Watchdog } from '../../../os/watchdog/watchdog.ts';
import { readSource } from '../../sources/starters.ts';
import { usage } from '../../../support/lab-error.ts';
import type { GuestProgram } from './guest.ts';

export interface SandboxedGuest extends AsyncDisposable {
  readonly program: GuestProgram;
}

/**
 * Disposal kills whatever the guests have started. So does the end of this process.
 * @param directory the built copy of the submission
 * @throws LabError `usage` if a source is no file of the submission
 */
export async function loadSandboxedGuest(
  directory: string,
  simulation: NonNullable<Manifest['simulation']>,
): Promise<SandboxedGuest> {
  const sources = await Promise.all(
    simulation.sources.map(async (path) => {
      const text = await readSource(directory, path);
      if (text === undefined)
        throw usage(`${path} in simulation.sources is no source file of the submission`);
      return { path, text };
    }),
  );
  const sandbox = withGrants(await sandboxFor(directory), { hasPrivateCopy: true });
  const argv = await withTypeScriptNode(argvOf(simulation.command), directory);
  const build = randomUUID();
  const mark = `RAFT_LAB_GUEST=${build}`;
  const cleanup = new AsyncDisposableStack();
  const watchdog = cleanup.use(await Watchdog.start());
  watchdog.guard({ kind: 'environment', variable: mark });
  cleanup.defer(() => killMarked(mark));
  cleanup.use(guardStrays(sandbox, watchdog));
  const entry = {
    ...sandbox,
    shell: confine(sandbox, ['/bin/sh']),
    environment: sandboxEnvironment(sandbox),
  };
  return {
    program: { sources, launch: { argv, directory, build, sandbox: entry, env: { RAFT_LAB_GUEST: build } } },
    [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
  };
}
