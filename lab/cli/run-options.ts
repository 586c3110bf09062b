/** Options that `test` and `replay` share: the node under test, and how the run is kept and shown. */
import type { Command } from 'commander';
import type { NodeChoice } from '../cluster/choose-cluster.ts';
import { flag, nodeFlags } from '../support/lab-command.ts';
import { systemNames } from '../cluster/adapters/systems.ts';
import { isSecret } from '../results/run-store/node-record.ts';
import { environmentEntry, numberOption } from './option-values.ts';

export interface NodeOptions {
  readonly cmd?: string;
  readonly course?: string;
  readonly hint?: string;
  readonly image?: string;
  readonly mutant?: string;
  readonly speaks?: string;
  readonly env: Readonly<Record<string, string>>;
}

export interface RunOptions extends NodeOptions {
  readonly out: string;
  readonly firstPort?: number;
  readonly keepGoing: boolean;
  /** Whether a browser shows the run. */
  readonly open: boolean;
  readonly json: boolean;
  /** Whether a failure becomes a small test. */
  readonly shrink: boolean;
}

/** @param verb for the help: `test`, `examine`, `ask` */
export function addNodeOptions(command: Command, verb: string): Command {
  return command
    .option('--cmd <command>', `${verb} this command line as the node, started in this folder`)
    .option(
      '--course <folder>',
      `${verb} the raft.go in this folder, written for MIT's course (6.5840, 6.824) or TinyKV's`,
    )
    .option('--hint <file>', 'with --course: what fields of your messages mean, if the lab asks for it')
    .option('--image <image>', `${verb} this container image as the node, or run --cmd in it`)
    .option('--mutant <name>', `${verb} the reference node with one broken rule (docs/mutants.md)`)
    .option(
      '--env <name=value>',
      'additional environment of every node; may be given again',
      environmentEntry,
      {},
    );
}

/** For commands that need no more of a node than the contract's calls. */
export function addSpeaksOption(command: Command): Command {
  return command.option(
    '--speaks <system>',
    `the node has an API of its own: ${systemNames.join(', ')}, or the file of your adapter (docs/adapter.md)`,
  );
}

/** The options that name the same node again, as they are typed. Secrets are left to the user. */
export function sameNode(choice: Omit<NodeChoice, 'cluster'>, env: NodeOptions['env']): string[] {
  return [
    ...nodeFlags(choice),
    ...Object.entries(env).flatMap(([name, value]) =>
      flag('--env', isSecret(name) ? `${name}=…` : `${name}=${value}`),
    ),
  ];
}

export function addRunOptions(command: Command): Command {
  return addSpeaksOption(addNodeOptions(command, 'test'))
    .option('--out <directory>', 'where runs are kept', 'store')
    .addOption(
      numberOption('--first-port <port>', 'process cluster: the first of the ports to use', [1_024, 65_000]),
    )
    .option(
      '--keep-going',
      'go on after an answer that no order explains, or when the cluster has stopped serving',
      false,
    )
    .option('--no-shrink', 'make no small test of a failure (docs/reproducers.md)')
    .option('--open', 'show the run in a browser while it goes on', false)
    .option('--json', 'print results.json on standard output, and progress on standard error', false);
}
