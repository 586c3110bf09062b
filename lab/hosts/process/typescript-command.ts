import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { LabError } from '../../support/lab-error.ts';
import { sandboxUserOf } from '../../os/sandbox-user.ts';

const probe = ['--eval', 'process.exit(process.features.typescript ? 0 : 1)'];
/** Only ends a hang. It must exceed the start of Node on a busy machine. */
const probeTimeoutMs = 30_000;

/**
 * Makes a command such as `node main.ts` use the lab's own Node, if that on the PATH cannot run TypeScript.
 * @throws LabError `environment` if the node's user can use neither
 */
export async function withTypeScriptNode(
  argv: readonly [string, ...string[]],
  directory = '.',
  env = process.env,
): Promise<typeof argv> {
  const [program, ...args] = argv;
  const script = args.find((word) => !word.startsWith('-')) ?? '';
  if (program !== 'node' || !/\.[cm]?ts$/.test(script)) return argv;
  const user = await sandboxUserOf(directory);
  for (const node of [program, process.execPath]) {
    const running = promisify(execFile)(node, probe, { cwd: '/', env, timeout: probeTimeoutMs, ...user });
    if (
      await running.then(
        () => true,
        () => false,
      )
    )
      return [node, ...args];
  }
  // The user's own node may still start, with a loader in NODE_OPTIONS.
  if (user === undefined) return argv;
  throw new LabError(
    'environment',
    `${script} needs Node 26 or newer, and submissions cannot access ${process.execPath}. Install such a Node for all users, or move the lab to a folder that they can read.`,
  );
}
