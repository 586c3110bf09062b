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
  /** Given if the node comes from the record: says what is about to be started. */
  readonly notice?: string;
}

/**
 * The node that the user named, or else the recorded one, with its recorded environment.
 * @param from the run, or the file, that has the record
 */
export function chosenNode(
  from: string,
  record: NodeRecord | undefined,
  { cluster, cmd, course, hint, image, mutant, speaks, env }: NodeFlags,
): NamedNode {
  if ((cmd ?? course ?? image ?? mutant) !== undefined)
    return { choice: { cluster: cluster ?? 'auto', cmd, course, hint, image, mutant, speaks }, env };
  if (record === undefined)
    throw usage(
      `${from} does not say which node it tested. Name it with --cmd, --course, --image or --mutant.`,
    );
  const recorded = choiceOf(record);
  requirePaths(from, recorded);
  const missing = record.withheld.filter((name) => env[name] === undefined);
  if (missing.length > 0)
    throw usage(
      `The node of ${from} had ${missing.join(', ')} in its environment, and such values are not kept. Give them again: ${missing.map((name) => `--env ${name}=…`).join(' ')}.`,
    );
  return {
    choice: { ...recorded, cluster: cluster ?? recorded.cluster },
    env: { ...record.env, ...env },
    notice: `Node, as ${from} names it: ${describe(record)}`,
  };
}

/** A file from another machine names the paths of its author. */
function requirePaths(from: string, { directory, course, hint, speaks }: NodeChoice): void {
  const paths = [
    [directory, 'a node in', '--cmd'],
    [course, 'a node in', '--course'],
    [hint, 'the hints', '--course and --hint'],
    [speaks, 'the adapter', '--cmd and --speaks'],
  ] as const;
  for (const [path, what, flags] of paths)
    if (typeof path === 'string' && (path !== speaks || isAbsolute(path)) && !existsSync(path))
      throw usage(`${from}: the file names ${what} ${path}, which is not here; name yours with ${flags}.`);
}

function describe(record: NodeRecord): string {
  const { node, speaks, env } = record;
  const variables = Object.entries(env).map(([name, value]) => `${name}=${shellWord(value)} `);
  const folder = node.kind === 'command' ? `, started in ${node.directory}` : '';
  return `${variables.join('')}${testedNode(record)}${folder}${speaks === undefined ? '' : `, with the adapter ${speaks}`}`;
}
