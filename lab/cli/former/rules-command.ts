/** `raft-lab rules`: an alias that runs the test cases, and with `--fuzz` the stage `search`. */
import { join } from 'node:path';
import type { Command } from 'commander';
import type { NodeOptions } from '../../cluster/node-spec.ts';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import { seedMax } from '../../support/seed-max.ts';
import { findNode } from '../../prepare/find-node.ts';
import { openResultsFolder } from '../../hosts/project/own-folders.ts';
import { junitFile, summaryFile } from '../../stages/stage-reports.ts';
import { buildTestbed } from '../../prepare/build-testbed.ts';
import { usage } from '../../support/lab-error.ts';
import { openOutput } from '../../support/make-folder.ts';
import { openOutputFile } from '../../support/open-output-file.ts';
import { openExpectedFailures } from '../expected-failures.ts';
import {
  addExpectedFailuresOptions,
  type ExpectedFailuresOptions,
  addAdapterOption,
  addFolderArgument,
  addNodeOptions,
} from '../run-options.ts';
import { addFlagAlias } from '../flag-alias.ts';
import { interruptSignal } from '../interrupt.ts';
import { listCases } from '../list-cases.ts';
import { logLine } from '../log-line.ts';
import { clusterOption, durationOption, numberOption } from '../option-values.ts';
import { verboseOption } from '../print-failure.ts';
import { fuzzFailureFile } from './rules-fuzz/fuzz-stage.ts';
import { showCases } from './show-cases.ts';

interface RulesOptions extends NodeOptions, ExpectedFailuresOptions {
  readonly only?: string | undefined;
  readonly list?: boolean;
  readonly thorough?: boolean;
  readonly fuzz?: number;
  readonly seed?: number;
  readonly out?: string;
  readonly json: boolean;
  readonly verbose: boolean;
}

export function defineRules(command: Command, finish: (exitCode: number) => void): void {
  addAdapterOption(addNodeOptions(addFolderArgument(command), 'test'))
    .option('--only <which>', 'run only one section of the paper (5.4), one rule or one test case')
    .option('--list', 'list the test cases, with projects that had these bugs, and run nothing', false)
    .option('--thorough', 'try every crash point, instead of the few that are most likely to fail', false)
    .addOption(durationOption('--fuzz', 'after the test cases, fuzz the node for this long: 30, 30s or 5m'))
    .addOption(
      numberOption(
        '--seed <number>',
        'with --fuzz: start fuzzing at this seed, without running the test cases first (default: random)',
        [0, seedMax],
      ),
    )
    .addOption(clusterOption())
    .option('--out <directory>', 'where the reports, such as rules.html, are written (default: store/rules)')
    .option('--json', 'print the results as JSON on standard output', false)
    .addOption(verboseOption())
    .action(async (folder: string | undefined, options: RulesOptions) =>
      finish(await rules({ ...options, folder })),
    );
  addExpectedFailuresOptions(command);
  addFlagAlias(command, '--fuzz', '--for');
}

export async function rules(options: RulesOptions): Promise<number> {
  if (options.list === true) return listCases(options);
  if (options.seed !== undefined && options.fuzz === undefined)
    throw usage('--seed applies only to fuzzing. Add a duration, such as --fuzz 30s.');
  // With --seed, fuzzing starts at once and no test cases run. If --only is also given, the selected test
  // cases run first.
  const cases = options.seed === undefined || options.only !== undefined ? selectCases(options.only) : [];
  const expected = await openExpectedFailures(options);
  const spec = await findNode(options, { command: 'verify' });
  const out = await openResultsFolder(options.out);
  const folder = options.out === undefined ? join(out, 'rules') : out;
  await openOutput(folder);
  for (const name of [
    'rules.html',
    'rules.json',
    junitFile,
    summaryFile,
    ...(options.fuzz === undefined ? [] : [fuzzFailureFile]),
  ])
    await openOutputFile(join(folder, name), '--out');
  using interrupt = interruptSignal();
  const context = { out, expected, logLine, isThorough: options.thorough, signal: interrupt.signal };
  const { json, verbose, seed: firstSeed = randomSeed() } = options;
  const fuzz = options.fuzz === undefined ? undefined : { ms: options.fuzz, firstSeed };
  return await showCases(await buildTestbed(spec, context), context, { cases, folder, fuzz, json, verbose });
}
