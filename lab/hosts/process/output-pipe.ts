/**
 * Named pipes for the nodes' output. Node.js gives a child process sockets instead of pipes, and Linux cannot
 * open `/dev/stdout` or `/dev/stderr` if they are sockets. Shell scripts and some loggers do that.
 */
import { closeSync, constants, openSync } from 'node:fs';
import { chown } from 'node:fs/promises';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import type { SandboxUser } from '../../os/sandbox-user.ts';
import { runTool, type Spawn } from '../../os/spawner/spawn.ts';

/** Returns the path of each node's pipe. Returns none on other systems than Linux, or if `mkfifo` fails. */
export async function makeOutputPipes(
  runDirectory: string,
  nodes: readonly string[],
  user: SandboxUser | undefined,
  spawn: Spawn,
): Promise<ReadonlyMap<string, string>> {
  if (!hasLinuxFacilities()) return new Map();
  const paths = new Map(nodes.map((node) => [node, join(runDirectory, `.output-${node}`)]));
  try {
    await runTool(spawn, ['mkfifo', '-m', '600', ...paths.values()]);
  } catch {
    return new Map();
  }
  if (user !== undefined) for (const path of paths.values()) await chown(path, user.uid, user.gid);
  return paths;
}

/** The reader sees no end until this is disposed of. Do that once the child has opened the pipe. */
export interface OutputPipe extends Disposable {
  readonly reader: Socket;
}

export function openOutputPipe(path: string): OutputPipe {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, constants.O_WRONLY);
  const reader = new Socket({ fd, readable: true, writable: false });
  return { reader, [Symbol.dispose]: () => closeSync(writer) };
}
