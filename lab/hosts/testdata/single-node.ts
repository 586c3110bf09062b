import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Cluster, ClusterOptions, NodeExit } from '../../cluster/cluster.ts';
import { createProcessCluster } from '../process/process-cluster.ts';
import { optionsOf } from './options.ts';

/** A shell command that runs `echo-node.mjs`. */
export const echoCommand = `"${process.execPath}" "${join(import.meta.dirname, 'echo-node.mjs')}"`;

export interface SingleNode extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly options: ClusterOptions;
  /** The command's working directory. */
  readonly directory: string;
  readonly exits: readonly NodeExit[];
}

/**
 * A process cluster of the single node n1, not yet started.
 * @param files executable files to create in the command's working directory
 */
export async function singleNode(
  argv: readonly [string, ...string[]],
  files: Readonly<Record<string, string>> = {},
  changes: Partial<ClusterOptions> = {},
): Promise<SingleNode> {
  await using stack = new AsyncDisposableStack();
  const logDirectory = await mkdtemp(join(tmpdir(), 'single-node-'));
  stack.defer(() => rm(logDirectory, { recursive: true }));
  const directory = join(logDirectory, 'work');
  await mkdir(directory);
  for (const [name, text] of Object.entries(files))
    await writeFile(join(directory, name), text, { mode: 0o755 });
  const options: ClusterOptions = {
    ...optionsOf('n1'),
    runId: basename(logDirectory),
    source: { kind: 'command', argv, directory },
    logDirectory,
    alone: 'n1',
    ...changes,
  };
  const cluster = stack.use(await createProcessCluster(options));
  const exits: NodeExit[] = [];
  cluster.onExit((exit) => exits.push(exit));
  const resources = stack.move();
  return { cluster, options, directory, exits, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}
