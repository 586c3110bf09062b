import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const probeTimeoutMs = 10_000;

/** Makes a command such as `node main.ts` use the lab's own Node, if that on the PATH cannot run TypeScript. */
export async function withTypeScriptNode(argv: readonly [string, ...string[]]): Promise<typeof argv> {
  const [program, ...args] = argv;
  if (program !== 'node' || !/\.[cm]?ts$/.test(args[0] ?? '')) return argv;
  const probe = ['--eval', 'process.exit(process.features.typescript ? 0 : 1)'];
  return promisify(execFile)(program, probe, { timeout: probeTimeoutMs }).then(
    () => argv,
    () => [process.execPath, ...args],
  );
}
