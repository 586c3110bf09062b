/** The flags of `raft-lab verify`, and the combinations that make no sense. */
import type { Command } from 'commander';
import type { NodeOptions } from '../cluster/node-spec.ts';
import { seedMax } from '../support/seed-max.ts';
import { stageNamed, stageNames, type StageName } from '../stages/stage-names.ts';
import { flag } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import {
  addExpectedFailuresOptions,
  type ExpectedFailuresOptions,
  addAdapterOption,
  addFolderArgument,
  addNodeOptions,
  addOutOption,
} from './run-options.ts';
import { clusterOption, durationOption, numberOption } from './option-values.ts';

export interface VerifyOptions extends NodeOptions, ExpectedFailuresOptions {
  readonly stage?: readonly StageName[];
  readonly only?: string;
  readonly part?: string;
  readonly rubric?: string;
  readonly fromStart: boolean;
  readonly step?: string;
  readonly waive?: string;
  readonly allStages: boolean;
  readonly list: boolean;
  readonly watch: boolean;
  readonly keepGoing: boolean;
  readonly shrink: boolean;
  readonly thorough: boolean;
  /** In milliseconds. */
  readonly for?: number;
  readonly seed?: number;
  readonly stalls: boolean;
  readonly out?: string;
  readonly json: boolean;
}

export function addVerifyOptions(command: Command): Command {
  addFolderArgument(command)
    .optionsGroup('What to run:')
    .option('--stage <names>', `only these stages: ${stageNames.join(', ')}`, (list) =>
      list.split(',').map(stageNamed),
    )
    .option(
      '--only <names>',
      'only these test cases, scenarios, rules, sections of the paper (5.4) or API checks; with --stage course-tests, a pattern of Go tests',
    )
    .option(
      '--part <names>',
      'for an unfinished node: the tests that grade these parts, such as election, or 3a for a raft.go',
    )
    .option(
      '--rubric <file>',
      'the tests of this rubric, or of "default" or "minimal"; resumes after the items that have passed',
    )
    .option('--from-start', 'with --rubric: start over', false)
    .option('--step <ids>', 'the checkpoints of these steps of the tutorial, such as 2.3, or 2 for a lab')
    .option('--waive <names>', 'in the tutorial: go on past these recommendations, or "none"')
    .option('--all-stages', 'in a starter: all stages instead of the next steps of the tutorial', false)
    .option('--list', 'list the test cases, and run nothing', false)
    .optionsGroup('How to run it:')
    .option('--watch', 'run again whenever a source file changes', false)
    .option('--keep-going', 'finish a stage after its first failure', false)
    .option('--no-shrink', 'report a failed run at once, without shortening its reproducer')
    .option('--thorough', 'try every crash point, and search for three minutes', false)
    .addOption(durationOption('--for', 'search for a failing seed for this long: 30, 30s or 5m'))
    .addOption(numberOption('--seed <number>', 'the first seed to try', [0, seedMax]))
    .option('--no-stalls', 'for a raft.go: never hold a goroutine');
  addAdapterOption(addNodeOptions(command.optionsGroup('The node:'), 'test')).addOption(clusterOption());
  return addOutOption(addExpectedFailuresOptions(command.optionsGroup('Options:'))).option(
    '--json',
    'print the results as JSON on standard output',
    false,
  );
}

/** Returns the given flags that decide which tests run, or that only the stages support, each with its value. */
export function selectingFlags(options: VerifyOptions): Map<string, string> {
  const flags = {
    '--rubric': options.rubric,
    '--part': options.part,
    '--step': options.step,
    '--all-stages': options.allStages,
    '--stage': options.stage?.join(),
    '--only': options.only,
    '--keep-going': options.keepGoing,
    '--thorough': options.thorough,
    '--for': options.for === undefined ? undefined : `${options.for / 1_000}s`,
    '--seed': options.seed?.toString(),
    '--no-stalls': !options.stalls,
    '--expected-failures': options.expectedFailures,
  };
  return new Map(
    Object.entries(flags).flatMap(([name, value]) =>
      value === undefined || value === false
        ? []
        : [[name, value === true ? name : flag(name, value).join(' ')]],
    ),
  );
}

export function rejectUnusedFlags(options: VerifyOptions): void {
  const given = [...selectingFlags(options).keys(), ...(options.adapter === undefined ? [] : ['--adapter'])];
  const reject = (name: string, does: string, isUnused: (other: string) => boolean): void => {
    const other = given.find((each) => each !== name && isUnused(each));
    if (given.includes(name) && other !== undefined)
      throw usage(`${name} runs ${does}, so ${other} does not apply. Omit one of them.`);
  };
  const allowed = ['--rubric', '--part', '--thorough'];
  for (const name of ['--rubric', '--part'])
    reject(name, 'the tests that grade a node', (other) => !allowed.includes(other));
  reject('--step', 'checkpoints of the tutorial', () => true);
  reject('--all-stages', 'every stage', (other) => other === '--stage' || other === '--only');
  const { stage = options.only === undefined ? stageNames : [] } = options;
  const searches = stage.includes('search') || stage.includes('course-tests');
  const unused = searches ? [] : ['--for', '--no-stalls', ...(stage.includes('cluster') ? [] : ['--seed'])];
  for (const name of ['--stage', '--only']) reject(name, 'no search here', (other) => unused.includes(other));
  if (options.fromStart && options.rubric === undefined) throw usage('--from-start needs --rubric.');
}
