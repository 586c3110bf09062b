import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import type { NodeChoice } from '../cluster/choose-cluster.ts';
import { usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { choiceOf, testedNode, type NodeRecord } from '../results/run-store/node-record.ts';
import type { NodeOptions } from './run-options.ts';

interface NodeFlags extends NodeOptions {
  readonly cluster?: NodeChoice['cluster'];
}

export interface NamedNode {
  readonly choice: NodeChoice;
  readonly env: Readonly<Record<string, string>>;
  /** A message that shows the user what will be started. Set only if the node was read from a stored file. */
  readonly notice?: string;
}

/**
 * Returns the node under test that the flags specify. Without such flags, returns the node and environment
 * that were recorded in a stored run or reproducer.
 * @param from the path of that run or reproducer, for messages
 */
export function chosenNode(
  from: string,
  record: NodeRecord | undefined,
  { cluster, cmd, course, hint, image, mutant, variant, adapter, env }: NodeFlags,
): NamedNode {
  if ((cmd ?? course ?? image ?? mutant ?? variant) !== undefined)
    return {
      choice: { cluster: cluster ?? 'auto', cmd, course, hint, image, mutant, variant, adapter },
      env,
    };
  if (record === undefined)
    throw usage(
      `${from} does not record which node it tested. Specify the node with --cmd, --course, --image or --mutant.`,
    );
  const recorded = choiceOf(record);
  requirePaths(from, recorded);
  const missing = record.withheld.filter((name) => env[name] === undefined);
  if (missing.length > 0)
    throw usage(
      `The node of ${from} needs ${missing.join(', ')} in its environment, but secrets are not stored. Pass them again: ${missing.map((name) => `--env ${name}=…`).join(' ')}.`,
    );
  return {
    choice: { ...recorded, cluster: cluster ?? recorded.cluster },
    env: { ...record.env, ...env },
    notice: `Node recorded in ${from}: ${describe(record)}`,
  };
}

/** Throws if a recorded path does not exist, which is usual for a file from another machine. */
function requirePaths(from: string, { directory, course, hint, adapter }: NodeChoice): void {
  const paths = [
    [directory, 'a node in', '--cmd'],
    [course, 'a node in', '--course'],
    [hint, 'the hint file', '--course and --hint'],
    [adapter, 'the adapter', '--cmd and --adapter'],
  ] as const;
  for (const [path, what, flags] of paths)
    if (typeof path === 'string' && (path !== adapter || isAbsolute(path)) && !existsSync(path))
      throw usage(
        `${from} refers to ${what} ${path}, which does not exist on this machine. Specify yours with ${flags}.`,
      );
}

function describe(record: NodeRecord): string {
  const { node, speaks: adapter, env } = record;
  const variables = Object.entries(env).map(([name, value]) => `${name}=${shellWord(value)} `);
  const folder = node.kind === 'command' ? `, started in ${node.directory}` : '';
  return `${variables.join('')}${testedNode(record)}${folder}${adapter === undefined ? '' : `, with the adapter ${adapter}`}`;
}
