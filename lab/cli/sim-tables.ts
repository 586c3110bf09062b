/** Measurements of wrong nodes that become pages of `docs/`: `--mutants`, `--power` and `--rules`. */
import { join } from 'node:path';
import { openOutput } from '../make-folder.ts';
import { mutantNamed, mutants } from '../mutants.ts';
import { replaceFile } from '../replace-file.ts';
import { emptyBank, runMutantBank, type MutantBank } from '../sim/campaign/mutant-bank.ts';
import { mutantTable } from '../sim/campaign/mutant-table.ts';
import { nameRules } from '../sim/campaign/named-rules.ts';
import { outOfReach } from '../sim/campaign/out-of-reach.ts';
import { measurePower, type PowerRun } from '../sim/campaign/power.ts';
import { findingsOf, powerFigures, powerTable } from '../sim/campaign/power-table.ts';
import { askMutant, type FoundByRules } from '../sim/campaign/rules-power.ts';
import { rulesPowerTable } from '../sim/campaign/rules-power-table.ts';
import { unseenBy } from '../sim/campaign/unseen-by-clients.ts';
import { interruptSignal } from './interrupt.ts';
import { readResults } from './read-results.ts';
import { manyRuns, realRate, type SimCommandOptions } from './sim-options.ts';
import { say } from './say.ts';

/** Seeds that no rule was written with; a mutant that fails in none of them is left out of the figures. */
const namedSeeds = { firstSeed: 10_001, seeds: 6 };
/** For each run of a mutant, the reference runs this many times. */
const referenceRunsPerSeed = 20;

/**
 * Runs every mutant until it is caught. Returns exit code 1 if the simulator or its laws are too weak: the right core
 * was caught, or a mutant was missed for no known reason.
 */
export async function mutantBank(options: SimCommandOptions): Promise<number> {
  const { seeds, mutant, json, table } = options;
  using interrupt = interruptSignal();
  const runs = manyRuns(options, interrupt.signal);
  const { known, keep } = await keptResults(options, 'sim-mutants.json', emptyBank);
  const bank = await runMutantBank({
    ...{ ...runs, known, seedsMax: seeds, mutants: namesOf(mutant) },
    onProgress: async (sofar, latest) => {
      const { caught } = latest ?? {};
      if (latest !== null)
        sayOf(
          latest.mutant,
          caught ? `seed ${caught.seed}, ${caught.property}` : `not caught in ${latest.runs} runs`,
        );
      await keep(sofar);
    },
  });
  if (table !== undefined) {
    const named = await nameRules({
      ...{ ...runs, ...namedSeeds },
      mutants: namesOf().filter((name) => unseenBy[name] === undefined),
      onNamed: ({ mutant: name, told }) => sayOf(name, told?.says ?? 'no rule is named'),
    });
    await replaceFile(table, mutantTable(mutants, bank, named));
  }
  const missed = bank.mutants.filter(({ caught }) => caught === null).map((one) => one.mutant);
  process.stdout.write(json ? `${JSON.stringify(bank, null, 2)}\n` : `${summary(bank, missed)}\n`);
  const isSound = (bank.reference?.caught ?? null) === null;
  return isSound && missed.every((name) => outOfReach[name] !== undefined) ? 0 : 1;
}

function summary({ mutants: catches, reference }: MutantBank, missed: readonly string[]): string {
  const names = missed.length === 0 ? '' : ` (${missed.join(', ')})`;
  const control =
    reference === null
      ? ''
      : ` The core without a broken rule ${reference.caught === null ? 'passed' : 'FAILED'} in the same ${reference.runs} seeds.`;
  return `${catches.length} mutants, ${missed.length} not caught${names}.${control}`;
}

/** Measures how many mutants a default run catches from outside. Returns exit code 1 if the reference was caught. */
export async function power(options: SimCommandOptions): Promise<number> {
  const { seeds, firstSeed, mutant, table, figures } = options;
  using interrupt = interruptSignal();
  const { known, keep } = await keptResults<readonly PowerRun[]>(options, 'sim-power.json', []);
  const powers = await measurePower({
    ...{ ...manyRuns(options, interrupt.signal), rate: realRate, known, firstSeed, seeds },
    referenceSeeds: seeds * referenceRunsPerSeed,
    mutants: namesOf(mutant),
    onRun: async (runs, { mutant: name, seed, finding, isTold }) => {
      const how = finding?.property ?? (isTold ? 'not caught, and told by its lines' : 'not caught');
      sayOf(name ?? 'the reference', `seed ${seed}: ${how}`);
      await keep(runs);
    },
  });
  if (figures !== undefined) await replaceFile(figures, powerFigures(powers));
  await showPage(powerTable(mutants, powers, firstSeed), table);
  return powers.some((one) => one.mutant === null && findingsOf(one).length > 0) ? 1 : 0;
}

/** Asks every mutant the rules of Raft. */
export async function rulesPower({ mutant, table }: SimCommandOptions): Promise<number> {
  using interrupt = interruptSignal();
  const found: FoundByRules[] = [];
  for (const one of mutant === undefined ? mutants : [mutantNamed(mutant)]) {
    if (interrupt.signal.aborted) return 3;
    const latest = await askMutant(one);
    found.push(latest);
    const [first] = latest.broken;
    sayOf(one.name, first === undefined ? 'not found' : `${first.rule} (${first.question})`);
  }
  await showPage(rulesPowerTable(mutants, found), table);
  return 0;
}

/** The mutant that was named, or all. */
function namesOf(mutant?: string): readonly string[] {
  return mutant === undefined ? mutants.map(({ name }) => name) : [mutant];
}

/** The results of an earlier call, with `--resume`, and the way to keep those of this one. */
async function keptResults<Kept>({ out, resume }: SimCommandOptions, name: string, nothing: Kept) {
  await openOutput(out);
  const file = join(out, name);
  return {
    known: resume ? await readResults(file, nothing) : nothing,
    keep: (results: Kept) => replaceFile(file, `${JSON.stringify(results, null, 2)}\n`),
  };
}

async function showPage(page: string, table: string | undefined): Promise<void> {
  if (table !== undefined) await replaceFile(table, page);
  process.stdout.write(page);
}

function sayOf(name: string, what: string): void {
  say(`${name.padEnd(32)} ${what}`);
}
