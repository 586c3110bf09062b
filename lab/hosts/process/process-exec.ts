import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandResult } from '../../adapters/adapter.ts';
import { EndpointError } from '../../adapters/endpoint.ts';
import type { Watchdog } from '../../os/watchdog/watchdog.ts';
import { execCharactersMax } from '../supervisor/node-host.ts';
import { spawnCommand, type Command } from './spawn-command.ts';

/** Runs an adapter's command to its end. None of its processes outlives the call, or the lab. */
export async function processExec(
  command: Command,
  watchdog: Watchdog,
  timeoutMs: number,
): Promise<CommandResult> {
  const output = { stdout: '', stderr: '' };
  const late = sleep(timeoutMs, undefined, { ref: false });
  const { root, tree, exited, finish } = await spawnCommand({
    ...command,
    outputPipe: undefined,
    onOutput(chunk, isStderr) {
      const stream = isStderr ? 'stderr' : 'stdout';
      if (output[stream].length < execCharactersMax) output[stream] += chunk.toString();
    },
  });
  const release = watchdog.guard({ kind: 'process-tree', ...root });
  const end = await Promise.race([exited, late]);
  await tree.kill();
  release();
  await finish();
  if (end === undefined)
    throw new EndpointError('timeout', `${command.argv[0]} did not exit within ${timeoutMs} ms`);
  return { code: end.code, ...output };
}
