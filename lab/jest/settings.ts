/** A test's settings for the node and its cluster. */
import type { NodeChoice } from '../cluster/choose-cluster.ts';
import { usage } from '../support/lab-error.ts';
import type { Adapter } from '../cluster/adapters/adapter.ts';

/**
 * The node, and the kind of its cluster. With none of `command`, `course`, `image` and `mutant` it is the reference node.
 */
export interface NodeSettings {
  /** Default `auto`: containers if a container engine answers, processes otherwise. */
  readonly cluster?: 'process' | 'docker' | 'auto';
  /** A command line, or an argv; run without a shell, in the working directory of the tests. */
  readonly command?: string | readonly [string, ...string[]];
  /** The folder of a `raft.go` that was written for MIT's course (6.5840, 6.824) or TinyKV's. It is built first, with Go. */
  readonly course?: string;
  /** With `course`: a file that says what fields of its messages mean. */
  readonly hint?: string;
  /** A container image: the node itself, or with `command` the system in which the command runs. */
  readonly image?: string;
  /** The reference node with one broken rule, to see a test fail: `stale-reads`, for example. */
  readonly mutant?: string;
  /**
   * The system that the node belongs to, if it has an API of its own: its name (`etcd`), the file of an
   * adapter, or the adapter itself (docs/adapter.md).
   */
  readonly speaks?: string | Adapter;
  /** Additional environment of every node. */
  readonly env?: Readonly<Record<string, string>>;
  /** Decides the requests and the nodes of random targets; drawn if not given. */
  readonly seed?: number;
  /** The folder for runs. Default `store`. */
  readonly out?: string;
  /**
   * Whether a run goes on after an answer that no order explains. Default false: it heals and stops there.
   */
  readonly keepGoing?: boolean;
}

/** @throws LabError `usage` if the settings contradict each other */
export function choiceFrom({
  cluster = 'auto',
  command,
  course,
  hint,
  image,
  mutant,
  speaks,
}: NodeSettings): NodeChoice {
  if (mutant !== undefined && (command ?? image) !== undefined)
    throw usage(
      `mutant and ${command === undefined ? 'image' : 'command'} each name the node; give one of them.`,
    );
  if (command !== undefined && image === undefined && cluster === 'docker')
    throw usage('In containers a command needs an image that holds its programs: give image as well.');
  if (image !== undefined && cluster === 'process')
    throw usage("image needs containers: give cluster: 'docker', or command instead.");
  return { cluster, cmd: command, course, hint, image, mutant, speaks };
}
