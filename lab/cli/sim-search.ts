/** The alias `sim` on a raft.go, or with `--black-box`: the stage `search`, or one of its runs. */
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import { generatedKinds, storageKinds } from '../formats/plan/plan.ts';
import { openStore } from '../prepare/own-folders.ts';
import { courseKinds } from '../sim/raftgo/course-plan.ts';
import { searchPlan } from '../sim/search/search-seed.ts';
import { programOf, type SearchSubject } from '../sim/search/subject.ts';
import { exitCodeOf, inconclusiveStage } from '../stages/result.ts';
import type { SearchResult } from '../stages/search/tally.ts';
import { searchInVirtualTime } from '../stages/search/virtual-search.ts';
import type { StageContext } from '../stages/stage.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { progressLine } from './progress-line.ts';
import { printRun } from './report.ts';
import { reportSimulatedRun, subjectOf } from './sim-search-run.ts';
import { msPerSecond, type SimCommandOptions } from './sim-options.ts';

/** The flags that the user typed. */
type GivenFlags = ReadonlySet<string | undefined>;

const searchMsDefault = 60_000;

export async function simSearch(options: SimCommandOptions, given: GivenFlags): Promise<number> {
  rejectUnusedFlags(given);
  const shape = planShape(options, given);
  const { seed, plan: file, firstSeed, course, mutant, variant, json } = options;
  const out = await openStore(given.has('--out') ? options.out : undefined);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const subject = await subjectOf(
    course === undefined ? { kind: 'reference', mutant, variant } : { ...options, course },
    signal,
  );
  const context = { out, signal, logLine };
  if (file !== undefined || seed !== undefined) {
    const generated = searchPlan(programOf(subject), { ...shape, seed: seed ?? firstSeed });
    const plan = file === undefined ? generated : await readPlanFile(file, generated);
    return await reportSimulatedRun(subject, context, plan, { ...options, keepsPlan: file !== undefined });
  }
  const result = await search(subject, context, options, given);
  if (result?.evidence.run !== undefined)
    return await printRun({ ...result, evidence: result.evidence.run }, { json });
  const runs = result?.evidence.passed;
  const next = runs === undefined ? '' : ` To continue it, add --first-seed ${firstSeed + runs}.`;
  const stopped = inconclusiveStage(
    'seeds',
    'node',
    `The search was interrupted, and no run had failed.${next}`,
  );
  logLine(stopped.summary);
  return exitCodeOf(stopped);
}

function rejectUnusedFlags(given: GivenFlags): void {
  if (given.has('--reliable') && !given.has('--plan')) throw usage('--reliable needs --plan.');
  const conflicts = [
    ['--seed', ['--seeds', '--first-seed', '--for'], 'runs one seed'],
    ['--plan', ['--seeds', '--first-seed', '--for', '--nemesis'], 'runs one plan'],
  ] as const;
  for (const [mode, others, does] of conflicts) {
    const other = others.find((name) => given.has(name));
    if (given.has(mode) && other !== undefined)
      throw usage(`${mode} ${does}, so ${other} has no effect. Omit one of them.`);
  }
}

/** Returns the options of the plans. The seed chooses those that the user has omitted. */
function planShape({ nodes, time, rate, nemesis, course }: SimCommandOptions, given: GivenFlags) {
  const kinds = nemesis === generatedKinds ? undefined : nemesis;
  const real = kinds?.find((kind) => storageKinds.includes(kind));
  if (real !== undefined)
    throw usage(`The search has no fault "${real}". Use raft-lab test --nemesis ${real}.`);
  const unsupported = kinds?.find((kind) => course !== undefined && !courseKinds.includes(kind));
  if (unsupported !== undefined)
    throw usage(
      `The simulator has no fault "${unsupported}" for a raft.go. --nemesis takes all, none, or a list of: ${courseKinds.join(', ')}.`,
    );
  return {
    nodes: given.has('--nodes') ? nodes : undefined,
    durationMs: given.has('--time') ? time * msPerSecond : undefined,
    rate: given.has('--rate') ? rate : undefined,
    kinds,
  };
}

/** After Ctrl-C, the result is undefined or has no run, unless a seed has failed. */
async function search(
  subject: SearchSubject,
  context: StageContext,
  options: SimCommandOptions,
  given: GivenFlags,
): Promise<SearchResult | undefined> {
  const seeds = given.has('--seeds') ? options.seeds : undefined;
  const ms = options.for ?? (seeds === undefined ? searchMsDefault : Infinity);
  const settings = {
    ...options,
    ms,
    seeds,
    shape: planShape(options, given),
    storesPass: true,
    onDigest: logLine,
  };
  let progress = '0 seeds';
  using _ = progressLine(() => `Searching from seed ${options.firstSeed}: ${progress}`);
  try {
    return await searchInVirtualTime(
      subject,
      { ...context, onProgress: (text) => (progress = text) },
      settings,
    );
  } catch (error) {
    if (error instanceof LabError && error.code === 'interrupted') return undefined;
    throw error;
  }
}
