/** The hidden flags that measure the lab itself, with their output, result files and exit codes. */
import { join } from 'node:path';
import { labCommand } from '../../support/lab-command.ts';
import { usage } from '../../support/lab-error.ts';
import { openOutput } from '../../support/make-folder.ts';
import { mutants } from '../../support/mutants.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { changedNode } from '../../sim/reference/changed-node.ts';
import { generateSimRun } from '../../sim/sim-plan.ts';
import { simulateReference } from '../../sim/sim-run.ts';
import { planOfFailedScenario } from '../../stages/shrink/failed-scenario-plan.ts';
import { shrinkScenario } from '../../stages/shrink/shrink-scenario.ts';
import { runMutantBank, type MutantBank } from '../../legacy/measure/mutant-bank.ts';
import { catchingSeeds, mutantTable } from '../../legacy/measure/mutant-table.ts';
import { measureDiagnosis } from '../../legacy/measure/diagnosis-accuracy.ts';
import { outOfReach } from '../../legacy/measure/out-of-reach.ts';
import {
  findingsOf,
  measurePower,
  powerFigures,
  powerTable,
  type PowerRun,
} from '../../legacy/measure/power.ts';
import { conformancePower } from '../../legacy/measure/conformance-power.ts';
import { runVariantCampaign } from '../../sim/campaign/variant-campaign.ts';
import { describeTally, exitCodeOfTally, type VariantTally } from '../../sim/campaign/variant-tally.ts';
import type { CampaignOptions } from '../../sim/campaign/workers.ts';
import { interruptSignal } from '../interrupt.ts';
import { readResults } from './read-results.ts';
import { logLine } from '../log-line.ts';
import { runOptions, type SimCommandOptions } from './sim-options.ts';

/** The default rate of `raft-lab test`, in operations per second. */
const realRate = 400;

export async function measure(options: SimCommandOptions): Promise<number> {
  // Reject an unknown mutant or variant before anything runs.
  changedNode(options);
  using interrupt = interruptSignal();
  const { firstSeed, seeds, mutant, variant, workers } = options;
  const runs = {
    ...runOptions(options),
    firstSeed,
    seeds,
    mutant,
    variant,
    workers,
    signal: interrupt.signal,
    logLine,
  };
  if (options.mutants) return await mutantBank(runs, options);
  if (options.power) return await power({ ...runs, rate: realRate }, options);
  if (options.rules) return await rules(runs, options);
  if (options.variants) return await variantCampaign(runs, options);
  return await mine({ ...runs, rate: realRate }, options);
}

/**
 * Runs each mutant with successive seeds until a run detects its bug. Returns exit code 1 if the unmutated
 * Raft core fails, or if a mutant is never detected. Mutants listed in `outOfReach` are allowed to go
 * undetected.
 */
async function mutantBank(runs: CampaignOptions, options: SimCommandOptions): Promise<number> {
  const { json, table, figures } = options;
  const file = await resultFile<MutantBank>(options, 'sim-mutants.json', { mutants: [], reference: null });
  const bank = await runMutantBank(runs, file);
  if (figures !== undefined) await replaceFile(figures, jsonOf(catchingSeeds(bank)));
  if (table !== undefined) await replaceFile(table, mutantTable(mutants, bank, await measureDiagnosis(runs)));
  const missed = bank.mutants.filter(({ caught }) => caught === null).map(({ mutant }) => mutant);
  process.stdout.write(json ? jsonOf(bank) : `${bankSummary(bank, missed)}\n`);
  const isSound = (bank.reference?.caught ?? null) === null;
  return isSound && missed.every((name) => outOfReach[name] !== undefined) ? 0 : 1;
}

function bankSummary({ mutants: catches, reference }: MutantBank, missed: readonly string[]): string {
  const names = missed.length === 0 ? '' : ` (${missed.join(', ')})`;
  const control =
    reference === null
      ? ''
      : ` The reference core ${reference.caught === null ? 'passed' : 'FAILED'} in the same ${reference.runs} seeds.`;
  return `${catches.length} mutants, ${missed.length} not caught${names}.${control}`;
}

/**
 * Measures how many mutants a default run of `raft-lab test` would detect. Like that command, the measurement
 * does not use the nodes' internal state. Returns exit code 1 if the unmutated Raft core fails.
 */
async function power(runs: CampaignOptions, options: SimCommandOptions): Promise<number> {
  const { table, figures } = options;
  const powers = await measurePower(
    runs,
    await resultFile<readonly PowerRun[]>(options, 'sim-power.json', []),
  );
  if (figures !== undefined) await replaceFile(figures, powerFigures(powers));
  await showPage(powerTable(mutants, powers, runs.firstSeed), table);
  return powers.some((run) => run.mutant === null && findingsOf(run).length > 0) ? 1 : 0;
}

async function rules(runs: CampaignOptions, { table, figures }: SimCommandOptions): Promise<number> {
  const measured = await conformancePower(runs);
  if (measured === undefined) return 3;
  if (figures !== undefined) await replaceFile(figures, jsonOf(measured.cases));
  await showPage(measured.page, table);
  return 0;
}

/** Checks that the conformance tests accuse no combination of variants. */
async function variantCampaign(runs: CampaignOptions, options: SimCommandOptions): Promise<number> {
  const file = await resultFile<VariantTally | null>(options, 'sim-variants.json', null);
  const { sample, only } = options;
  const tally = await runVariantCampaign(runs, { sample, only }, file);
  process.stdout.write(options.json ? jsonOf(tally) : describeTally(tally));
  return exitCodeOfTally(tally, runs);
}

/** Runs a mutant as a black box, shrinks each failure, and saves it as a plan for `raft-lab test`. */
async function mine(runs: CampaignOptions, { mutant, seeds, out }: SimCommandOptions): Promise<number> {
  if (mutant === undefined)
    throw usage('--mine needs a mutant. Specify it with --mutant (bench/results/mutants.md).');
  const folder = join(out, 'mined');
  await openOutput(folder);
  const { firstSeed, nodes, durationMs, rate, signal } = runs;
  let plans = 0;
  for (let seed = firstSeed; seed < firstSeed + seeds && !signal.aborted; seed += 1) {
    const setup = generateSimRun({ seed, nodes, durationMs, rate, blackBox: true });
    const run = async (plan: Plan): Promise<Judgement> =>
      (await simulateReference(changedNode(runs), { ...setup, plan }, { checksLive: true, signal }))
        .judgement;
    const shrunk = await shrinkScenario(await run(setup.plan), { isExact: true, lanes: 1, run }, { signal });
    if ('reason' in shrunk) {
      logLine(`seed ${seed}: ${shrunk.reason}`);
      continue;
    }
    const file = join(folder, `${mutant}-${seed}.json`);
    await replaceFile(file, jsonOf(planOfFailedScenario(shrunk.text, setup.plan)));
    process.stdout.write(`${shrunk.text}\n  ${labCommand} test --plan ${file}\n\n`);
    plans += 1;
  }
  process.stdout.write(`${plans} plans from ${seeds} seeds expose ${mutant} to a black-box test.\n`);
  return 0;
}

/**
 * Opens a result file. Returns its earlier results if `--resume` is set, and a function that saves new ones.
 */
async function resultFile<Results>({ out, resume }: SimCommandOptions, name: string, empty: Results) {
  await openOutput(out);
  const file = join(out, name);
  return {
    earlier: resume ? await readResults(file, empty) : empty,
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
