import type { NodeChoice } from '../cluster/choose-cluster.ts';
import { usage } from '../lab-error.ts';
import { choiceOf, type NodeRecord } from '../stored-run/node-record.ts';
import type { NodeOptions } from './run-options.ts';

interface NodeFlags extends NodeOptions {
  readonly cluster?: NodeChoice['cluster'];
}

/**
 * The node that the user named, or else the recorded one, with its recorded environment.
 * @param from the run, or the file, that has the record
 */
export function chosenNode(
  from: string,
  record: NodeRecord | undefined,
  { cluster, cmd, course, hint, image, mutant, speaks, env }: NodeFlags,
): { readonly choice: NodeChoice; readonly env: Readonly<Record<string, string>> } {
  if ((cmd ?? course ?? image ?? mutant) !== undefined)
    return { choice: { cluster: cluster ?? 'auto', cmd, course, hint, image, mutant, speaks }, env };
  if (record === undefined)
    throw usage(
      `${from} does not say which node it tested. Name it with --cmd, --course, --image or --mutant.`,
    );
  const missing = record.withheld.filter((name) => env[name] === undefined);
  if (missing.length > 0)
    throw usage(
      `The node of ${from} had ${missing.join(', ')} in its environment, and such values are not kept. Give them again: ${missing.map((name) => `--env ${name}=…`).join(' ')}.`,
    );
  const recorded = choiceOf(record);
  return { choice: { ...recorded, cluster: cluster ?? recorded.cluster }, env: { ...record.env, ...env } };
}
