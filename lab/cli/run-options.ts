/** Options that several commands share: the node under test, and how a run is stored and shown. */
import type { Command } from 'commander';
import { adapterNames } from '../adapters/built-in-adapters.ts';
import type { NodeOptions } from '../cluster/node-spec.ts';
import { environmentEntry, numberOption } from './option-values.ts';

export interface RunFlags extends NodeOptions {
  readonly out?: string;
  readonly firstPort?: number;
  readonly keepGoing: boolean;
  /** Whether to open the run's live page in a browser. */
  readonly open: boolean;
  readonly json: boolean;
  /** Whether a failure is shrunk to a reproducer. */
  readonly shrink: boolean;
}

export function addFolderArgument(command: Command): Command {
  return command.argument(
    '[folder]',
    "a folder with a raft-lab.json, a Dockerfile, or a raft.go for MIT's course or TinyKV (default: this folder)",
  );
}

/** @param verb the first word of the flags' help texts, such as `test` */
export function addNodeOptions(command: Command, verb: string): Command {
  return command
    .option('--cmd <command>', `${verb} this command line as the node, started in this folder`)
    .option(
      '--course <folder>',
      `${verb} the raft.go in this folder, written for MIT's course (6.5840, 6.824) or TinyKV's`,
    )
    .option(
      '--hint <file>',
      'with --course: a file that explains your RPC fields, if the lab cannot infer them',
    )
    .option('--image <image>', `${verb} this container image as the node, or run --cmd in it`)
    .option('--reference', `${verb} the lab's reference node, even if this folder has a node`)
    .option(
      '--mutant <name>',
      `${verb} the reference node with this deliberate bug (bench/results/mutants.md)`,
    )
    .option(
      '--variant <names>',
      `${verb} the reference node with these legal behaviours (docs/evidence/variants.md)`,
    )
    .option(
      '--env <name=value>',
      'an extra environment variable for every node; can be repeated',
      environmentEntry,
      {},
    );
}

/** Adds `--adapter` and `--compose`, for commands that also work with a node that has its own client API. */
export function addAdapterOption(command: Command): Command {
  command.option(
    '--adapter <system>',
    `for a node with its own API: ${adapterNames.join(', ')}, a YAML file (docs/reference/yaml-adapter.md), or a module (docs/reference/adapter.md)`,
  );
  return command.option('--compose <file>', 'with --adapter: start the nodes from this Compose file');
}

export function addOutOption(command: Command): Command {
  return command.option(
    '--out <directory>',
    'where runs, reports and reproducers are stored (default: store)',
  );
}

export function addRunOptions(command: Command): Command {
  return addOutOption(addAdapterOption(addNodeOptions(command, 'test')))
    .addOption(numberOption('--first-port <port>', 'process cluster: the first port to use', [1_024, 65_000]))
    .option('--keep-going', 'continue after a violation, or when the cluster has stopped serving', false)
    .option('--no-shrink', 'report a failed run at once, without shortening its reproducer')
    .option('--open', 'watch the run live in a browser', false)
    .option('--json', 'print results.json on standard output, and progress on standard error', false);
}

export interface ExpectedFailuresOptions {
  readonly expectedFailures?: string;
  readonly updateExpectedFailures?: boolean;
}

export const expectedFailuresFlag = '--expected-failures';

export function addExpectedFailuresOptions(command: Command): Command {
  return command
    .option(
      `${expectedFailuresFlag} <file>`,
      'accept the failures that this file lists (docs/reference/expected-failures.md)',
    )
    .option(
      '--update-expected-failures',
      'write the failures of this run to that file, and keep its reasons',
    );
}
