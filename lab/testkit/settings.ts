/** A test's settings for the node and its cluster. */
import type { Adapter } from '../adapters/adapter.ts';
import type { NodeSpec, SpellOption } from '../cluster/node-spec.ts';
import { readExpectedFailures } from '../prepare/read-expected-failures.ts';
import { defaultSizeOf } from '../hosts/cluster-size.ts';
import { findNode } from '../prepare/find-node.ts';
import { isWritable, openResultsFolder } from '../hosts/project/own-folders.ts';
import type { StageContext } from '../stages/stage.ts';

/**
 * Selects the node and its cluster. Without `folder`, `command`, `course`, `image` or `mutant`, the node in the
 * working directory is tested, or the reference node if there is none.
 */
export interface NodeSettings {
  /** Default `auto`: containers if a container engine is available and `command` is not set without `image`. */
  readonly cluster?: 'process' | 'docker' | 'auto';
  /** A folder with a `raft-lab.json` or a `raft.go`, as for `raft-lab verify`. With `command`, where that starts. */
  readonly folder?: string;
  /**
   * The command that starts a node, as a string or an argv. It runs without a shell, in the working
   * directory.
   */
  readonly command?: string | readonly [string, ...string[]];
  /**
   * The folder of a `raft.go` that was written for the MIT course (6.5840, 6.824) or the TinyKV course. The
   * lab builds it with Go before the test.
   */
  readonly course?: string;
  /** With `course`: a file that maps the student's RPC fields to those in Figure 2 of the Raft paper. */
  readonly hint?: string;
  /**
   * A container image whose entrypoint starts the node. If `command` is set too, it runs in this image
   * instead of the entrypoint.
   */
  readonly image?: string;
  /** A Compose file that starts the nodes. It needs an `adapter`. */
  readonly compose?: string;
  /** Tests the reference node, even if the working directory has a node. */
  readonly reference?: boolean;
  /**
   * The name of a deliberate bug to enable in the reference node, such as `stale-reads`, to see a test fail.
   */
  readonly mutant?: string;
  /** Legal behaviours to enable in the reference node, such as `no-pre-vote,lease-reads`. A good test passes them. */
  readonly variant?: string;
  /**
   * For a node with its own client API: the name of a built-in adapter (`etcd`), the file of an adapter, or the
   * adapter itself (docs/reference/adapter.md).
   */
  readonly adapter?: string | Adapter;
  /** Extra environment variables for every node. */
  readonly env?: Readonly<Record<string, string>>;
  /** The seed of the requests and of random fault targets. Random by default. */
  readonly seed?: number;
  /** The folder for runs. Default `store`. */
  readonly out?: string;
  /**
   * Whether the run continues after a violation. By default it heals all faults and stops.
   */
  readonly keepGoing?: boolean;
  /** A file that lists accepted failures, which then fail no assertion (docs/reference/expected-failures.md). */
  readonly expectedFailures?: string;
}

const asSetting: SpellOption = (option) => (option === 'cmd' ? 'command' : option);

/** @throws LabError `usage` if the settings contradict each other */
export function specFrom(settings: NodeSettings, isRequired = false): Promise<NodeSpec> {
  const { cluster, folder, command: cmd, course, hint, image, reference, mutant, variant, env } = settings;
  const options = { cluster, folder, cmd, course, hint, image, reference, mutant, variant, env };
  return findNode(
    { ...options, compose: settings.compose, adapter: settings.adapter },
    { isRequired, spell: asSetting },
  );
}

const nodesDefault = 3;

export async function defaultNodesOf(settings: NodeSettings): Promise<number> {
  return settings.adapter === undefined
    ? nodesDefault
    : defaultSizeOf(await specFrom(settings), nodesDefault);
}

export async function contextFrom(settings: NodeSettings, signal: AbortSignal): Promise<StageContext> {
  const expected = await readExpectedFailures(settings.expectedFailures);
  const logLine = (line: string): void => void process.stderr.write(`${line}\n`);
  // In CI, a project often belongs to another account than the one that runs its tests.
  return { out: await openResultsFolder(settings.out, isWritable), signal, expected, logLine };
}
