/**
 * Named pipes for the nodes' output. Node.js gives a child process sockets instead of pipes, and Linux cannot
 * open `/dev/stdout` or `/dev/stderr` if they are sockets. Shell scripts and some loggers do that.
 */
import { execFile } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { chown } from 'node:fs/promises';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import type { SandboxUser } from '../../os/sandbox-user.ts';

/** Returns the path of each node's pipe. Returns none on other systems than Linux, or if `mkfifo` fails. */
export async function makeOutputPipes(
  runDirectory: string,
  nodes: readonly string[],
  user: SandboxUser | undefined,
): Promise<ReadonlyMap<string, string>> {
  if (!hasLinuxFacilities()) return new Map();
  const paths = new Map(nodes.map((node) => [node, join(runDirectory, `.output-${node}`)]));
  try {
    await promisify(execFile)('mkfifo', ['-m', '600', ...paths.values()]);
  } catch {
    return new Map();
  }
  if (user !== undefined) for (const path of paths.values()) await chown(path, user.uid, user.gid);
  return paths;
}

export interface OutputPipe extends Disposable {
  readonly reader: Socket;
  /** The descriptor for a child process to inherit. Dispose of this object once the child has started. */
  readonly writer: number;
}

export function openOutputPipe(path: string): OutputPipe {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(path, constants.O_WRONLY);
  const reader = new Socket({ fd, readable: true, writable: false });
  return { reader, writer, [Symbol.dispose]: () => closeSync(writer) };
}
