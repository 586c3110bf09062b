/** A test's settings for the node and its cluster. */
import type { NodeChoice } from '../cluster/choose-cluster.ts';
import { usage } from '../support/lab-error.ts';
import type { Adapter } from '../cluster/adapters/adapter.ts';

/**
 * Selects the node and its cluster. Without `command`, `course`, `image` or `mutant`, the reference node is
 * tested.
 */
export interface NodeSettings {
  /** Default `auto`: containers if a container engine is available and `command` is not set without `image`. */
  readonly cluster?: 'process' | 'docker' | 'auto';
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
  /**
   * The name of a deliberate bug to enable in the reference node, such as `stale-reads`, to see a test fail.
   */
  readonly mutant?: string;
  /** Legal behaviours to enable in the reference node, such as `no-pre-vote,lease-reads`. A good test passes them. */
  readonly variant?: string;
  /**
   * For a node with its own client API: the name of a built-in adapter (`etcd`), the file of an adapter, or the
   * adapter itself (docs/adapter.md).
   */
  readonly adapter?: string | Adapter;
  /** @deprecated Use `adapter`. */
  readonly speaks?: string | Adapter;
  /** Extra environment variables for every node. */
  readonly env?: Readonly<Record<string, string>>;
  /** The seed of the requests and of random fault targets. Random by default. */
  readonly seed?: number;
  /** The folder for runs. Default `store`. */
  readonly out?: string;
  /**
   * Whether the run continues after a linearizability violation. By default it heals all faults and stops.
   */
  readonly keepGoing?: boolean;
  /** A file that lists accepted failures, which then fail no assertion (docs/expected-failures.md). */
  readonly expectedFailures?: string;
}

/** Returns the `adapter` setting, falling back to the deprecated name of that setting. */
export function adapterOf(
  settings: Partial<Record<'adapter' | 'speaks', string | Adapter>>,
): NodeChoice['adapter'] {
  return settings.adapter ?? settings.speaks;
}

/** @throws LabError `usage` if the settings contradict each other */
export function choiceFrom(settings: NodeSettings): NodeChoice {
  const { cluster = 'auto', command, course, hint, image, mutant, variant } = settings;
  if (mutant !== undefined && (command ?? image) !== undefined)
    throw usage(
      `mutant and ${command === undefined ? 'image' : 'command'} both select the node. Set only one of them.`,
    );
  if (command !== undefined && image === undefined && cluster === 'docker')
    throw usage('In containers, a command needs an image to run in. Set image as well.');
  if (image !== undefined && cluster === 'process')
    throw usage("image needs containers. Set cluster: 'docker', or use command instead.");
  return { cluster, cmd: command, course, hint, image, mutant, variant, adapter: adapterOf(settings) };
}
