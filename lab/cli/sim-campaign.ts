/** The forms of `raft-lab sim` that make many runs: what each prints and keeps, and its exit code. */
import { join } from 'node:path';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { openOutput } from '../support/make-folder.ts';
import { mutants } from '../support/mutants.ts';
import { describeFault } from '../formats/plan/describe-fault.ts';
import { replaceFile } from '../support/replace-file.ts';
import { runCampaign, type CampaignResult } from '../sim/campaign/campaign.ts';
import { mineScenarios, type MinedPlan } from '../sim/campaign/mine.ts';
import { runMutantBank, type MutantBank } from '../sim/campaign/mutant-bank.ts';
import { mutantTable } from '../sim/campaign/mutant-table.ts';
import { namedRules } from '../sim/campaign/named-rules.ts';
import { outOfReach } from '../sim/campaign/out-of-reach.ts';
import { findingsOf, measurePower, powerFigures, powerTable, type PowerRun } from '../sim/campaign/power.ts';
import { rulesPower } from '../sim/campaign/rules-power.ts';
import type { ManyRuns } from '../sim/campaign/workers.ts';
import { interruptSignal } from './interrupt.ts';
import { readResults } from './read-results.ts';
import { say } from './say.ts';
import { msPerSecond, replayCommand, runOptions, type SimCommandOptions } from './sim-options.ts';

/** Operations a second, as `raft-lab test` has them by default. */
const realRate = 400;

export async function campaign(options: SimCommandOptions): Promise<number> {
  using interrupt = interruptSignal();
  const { firstSeed, seeds, mutant, workers } = options;
  const runs = { ...runOptions(options), firstSeed, seeds, mutant, workers, signal: interrupt.signal, say };
  if (options.mutants) return await mutantBank(runs, options);
  if (options.power) return await power({ ...runs, rate: realRate }, options);
  if (options.rules) return await rules(runs, options);
  if (options.mine) return await mine({ ...runs, rate: realRate }, options);
  return await manySeeds(runs, options);
}

/** Keeps the results of all seeds together as `sim-latest.json`. */
async function manySeeds(runs: ManyRuns, options: SimCommandOptions): Promise<number> {
  await openOutput(options.out);
  const result = await runCampaign(runs, (seed) => replayCommand(options, seed));
  const { exitCode, ...stored } = result;
  await replaceFile(join(options.out, 'sim-latest.json'), jsonOf(stored));
  process.stdout.write(options.json ? jsonOf(stored) : summary(result));
  return exitCode;
}

function summary(result: CampaignResult): string {
  const { runs, failed, undecided, wallSeconds, virtualSeconds, counters, neverSeen, failures } = result;
  const aMinute = Math.round((runs / wallSeconds) * 60);
  const counterLines = Object.entries(counters).map(
    ([name, count]) => `  ${name.padEnd(30)} ${String(count).padStart(12)}`,
  );
  return [
    ...counterLines,
    '',
    `${runs} runs, ${failed} failed, ${undecided} undecided; ${virtualSeconds} virtual seconds in ${wallSeconds} s, ${aMinute} runs a minute.`,
    ...failures.slice(0, 10).map(({ property, replay }) => `${property}: ${replay}`),
    ...(neverSeen.length === 0
      ? []
      : [`Never seen, and so not tested: ${neverSeen.join(', ')}. More seeds would decide it.`]),
    '',
  ].join('\n');
}

/**
 * Runs every mutant until it is caught. Returns exit code 1 if the simulator or its laws are too weak: the right core
 * was caught, or a mutant was missed for no known reason.
 */
async function mutantBank(runs: ManyRuns, options: SimCommandOptions): Promise<number> {
  const { json, table } = options;
  const file = await resultFile<MutantBank>(options, 'sim-mutants.json', { mutants: [], reference: null });
  const bank = await runMutantBank(runs, file);
  if (table !== undefined) await replaceFile(table, mutantTable(mutants, bank, await namedRules(runs)));
  const missed = bank.mutants.filter(({ caught }) => caught === null).map((one) => one.mutant);
  process.stdout.write(json ? jsonOf(bank) : `${bankSummary(bank, missed)}\n`);
  const isSound = (bank.reference?.caught ?? null) === null;
  return isSound && missed.every((name) => outOfReach[name] !== undefined) ? 0 : 1;
}

function bankSummary({ mutants: catches, reference }: MutantBank, missed: readonly string[]): string {
  const names = missed.length === 0 ? '' : ` (${missed.join(', ')})`;
  const control =
    reference === null
      ? ''
      : ` The core without a broken rule ${reference.caught === null ? 'passed' : 'FAILED'} in the same ${reference.runs} seeds.`;
  return `${catches.length} mutants, ${missed.length} not caught${names}.${control}`;
}

/** Measures how many mutants a default run catches from outside. Returns exit code 1 if the reference was caught. */
async function power(runs: ManyRuns, options: SimCommandOptions): Promise<number> {
  const { table, figures } = options;
  const powers = await measurePower(
    runs,
    await resultFile<readonly PowerRun[]>(options, 'sim-power.json', []),
  );
  if (figures !== undefined) await replaceFile(figures, powerFigures(powers));
  await showPage(powerTable(mutants, powers, runs.firstSeed), table);
  return powers.some((one) => one.mutant === null && findingsOf(one).length > 0) ? 1 : 0;
}

async function rules(runs: ManyRuns, { table }: SimCommandOptions): Promise<number> {
  const page = await rulesPower(runs);
  if (page === undefined) return 3;
  await showPage(page, table);
  return 0;
}

/** Looks for scenes that show a mutant to its clients, and keeps each as a plan that `raft-lab test` takes. */
async function mine(runs: ManyRuns, { mutant, seeds, out }: SimCommandOptions): Promise<number> {
  if (mutant === undefined)
    throw usage('--mine looks for scenes that show one broken rule; name it with --mutant (docs/mutants.md)');
  const folder = join(out, 'mined');
  await openOutput(folder);
  const scenes = await mineScenarios(runs);
  for (const scene of scenes) {
    const file = join(folder, `${mutant}-${scene.plan.seed}.json`);
    await replaceFile(file, jsonOf(scene.plan));
    process.stdout.write(`${describeScene(scene)}\n  ${labCommand} test --plan ${file}\n\n`);
  }
  process.stdout.write(`${scenes.length} scenes in ${seeds} seeds show ${mutant} to somebody outside.\n`);
  return 0;
}

function describeScene({ plan, finding, again }: MinedPlan): string {
  const steps = plan.schedule.map(
    ({ afterMs, forMs, fault }) =>
      `  ${(afterMs / msPerSecond).toFixed(2)} s, for ${(forMs / msPerSecond).toFixed(2)} s: ${describeFault(fault, [])}`,
  );
  return [
    `Seed ${plan.seed}, and ${again.shown} of ${again.seeds} others: ${finding.property}. ${finding.message}`,
    ...steps,
  ].join('\n');
}

/** The results of an earlier call, with `--resume`, and the way to keep those of this one. */
async function resultFile<Results>({ out, resume }: SimCommandOptions, name: string, nothing: Results) {
  await openOutput(out);
  const file = join(out, name);
  return {
    earlier: resume ? await readResults(file, nothing) : nothing,
    keep: (results: Results) => replaceFile(file, jsonOf(results)),
  };
}

async function showPage(page: string, table: string | undefined): Promise<void> {
  if (table !== undefined) await replaceFile(table, page);
  process.stdout.write(page);
}

function jsonOf(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
