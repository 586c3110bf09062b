import { existsSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Option, type Command } from 'commander';
import { readHistory } from '../formats/history/read-history.ts';
import { setupOf } from '../formats/history/setup.ts';
import { pinsOf, pinsSomething, type Pins } from '../run/nemesis/pins.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { conductRun } from './conduct-run.ts';
import { labCommand } from '../support/lab-command.ts';
import { readNodeRecord } from '../results/run-store/node-record.ts';
import { chosenNode } from './chosen-node.ts';
import { clusterKinds, type ClusterChoice } from './option-values.ts';
import { addRunOptions, type RunOptions } from './run-options.ts';
import { usage } from '../support/lab-error.ts';

interface ReplayOptions extends RunOptions {
  readonly cluster?: ClusterChoice;
}

export function defineReplay(command: Command, finish: (exitCode: number) => void): void {
  command
    .argument('<run>', 'the directory of a run, such as store/latest')
    .addOption(
      new Option('--cluster <kind>', 'where nodes run (default: where they ran)').choices(clusterKinds),
    );
  addRunOptions(command).action(async (run: string, options: ReplayOptions) =>
    finish(await replay(run, options)),
  );
}

async function replay(named: string, options: ReplayOptions): Promise<number> {
  const run = directoryOf(named);
  const { plan, pins, diskFaultsOptional } = await readRecorded(run);
  const { choice, env } = chosenNode(run, await readNodeRecord(run), options);
  return conductRun({ ...options, env, plan, choice, diskFaultsOptional, replayed: { run, pins } });
}

/** The run's own directory, since `latest` is soon another one. */
function directoryOf(run: string): string {
  if (!existsSync(run))
    throw usage(`There is no run at ${run}. Name the directory of a run, such as store/latest.`);
  return relative(process.cwd(), realpathSync(run)) || '.';
}

interface RecordedRun {
  readonly plan: Plan;
  /** The targets of its steps. */
  readonly pins: Pins;
  /** Whether it could pass without its disk faults, and did not inject them. */
  readonly diskFaultsOptional: boolean;
}

async function readRecorded(run: string): Promise<RecordedRun> {
  const planFile = join(run, 'plan.json');
  if (!existsSync(planFile))
    throw usage(`${run} is no directory of a run: it has no plan.json. Name one, such as store/latest.`);
  const plan = await readStoredPlan(planFile);
  const { events, rest } = await readHistory(join(run, 'history.jsonl'));
  if (rest !== undefined)
    throw usage(
      `${run} is too long to be replayed with this memory. Give it more: NODE_OPTIONS=--max-old-space-size=${rest.mebibytesNeeded}`,
    );
  const pins = pinsOf(events);
  const diskFaultsOptional = setupOf(events).skippedDiskFaults?.required === false;
  if (plan.schedule.length === 0 || pinsSomething(pins)) return { plan, pins, diskFaultsOptional };
  throw usage(
    `${run} has no targets to replay: none of its faults came in force before it ended. "${labCommand} test --plan ${planFile}" runs the plan again.`,
  );
}
