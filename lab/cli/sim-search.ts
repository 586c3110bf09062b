/** `raft-lab sim --course` and `--black-box`: searches for a seed that makes the node fail, or runs one seed or plan. */
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import { generatedKinds } from '../formats/plan/plan.ts';
import { openStore } from '../prepare/own-folders.ts';
import { courseKinds } from '../sim/course/course-plan.ts';
import { searchPlan } from '../sim/search/search-seed.ts';
import { programOf, searchCommand, type SearchProgram } from '../sim/search/subject.ts';
import { searchSeeds, type SearchResult } from '../sim/campaign/search-seeds.ts';
import { flag } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { inconclusiveExitCode } from './exit-codes.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { progressLine } from './progress-line.ts';
import { reportSimulatedRun, subjectOf } from './sim-search-run.ts';
import { msPerSecond, type SimCommandOptions } from './sim-options.ts';

/** The flags that the user typed. */
type GivenFlags = ReadonlySet<string | undefined>;

const searchMsDefault = 60_000;

export async function simSearch(options: SimCommandOptions, given: GivenFlags): Promise<number> {
  rejectUnusedFlags(given);
  const shape = planShape(options, given);
  const { seed, plan: file, course, mutant, variant } = options;
  const out = await openStore(given.has('--out') ? options.out : undefined);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const subject = await subjectOf(
    course === undefined ? { kind: 'reference', mutant, variant } : { ...options, course },
    signal,
  );
  const program = programOf(subject);
  const generated = (seed: number) => searchPlan(program, { ...shape, seed });
  const plan =
    file === undefined ? undefined : await readPlanFile(file, generated(seed ?? options.firstSeed));
  const command = [searchCommand(subject), ...runFlags(options, given)].join(' ');
  if (plan !== undefined || seed !== undefined) {
    const replay = [command, ...flag('--plan', file), ...flag('--seed', seed?.toString())].join(' ');
    return await reportSimulatedRun(subject, plan ?? generated(seed ?? 0), {
      ...options,
      keepsPlan: plan !== undefined,
      out,
      replay,
      signal,
    });
  }
  const { worst, info } = await search(program, options, given, signal);
  const next = `--first-seed ${info.firstSeed + info.runs}`;
  if (worst === undefined || (signal.aborted && worst.verdict !== 'fail')) {
    logLine(
      `The search was interrupted after ${info.runs} runs, and none had failed. To continue it, add ${next}.`,
    );
    return inconclusiveExitCode;
  }
  const totals = `${info.runs - info.inconclusive} seeds passed and ${info.inconclusive} were inconclusive`;
  const notes =
    worst.verdict === 'fail'
      ? []
      : [`${totals}. This report shows seed ${worst.seed}. To try more seeds, add ${next}.`];
  const replay = `${command} --seed ${worst.seed}`;
  return await reportSimulatedRun(subject, generated(worst.seed), {
    ...options,
    out,
    replay,
    signal,
    notes,
    search: info,
    first: worst,
  });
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

/** Returns the flags that determine a run, except for its seed and its plan. */
function runFlags(options: SimCommandOptions, given: GivenFlags): string[] {
  const { nemesis, stalls, reliable } = options;
  const numbers = (['nodes', 'time', 'rate'] as const).filter((name) => given.has(`--${name}`));
  return [
    ...numbers.map((name) => `--${name} ${options[name]}`),
    ...(nemesis === undefined || nemesis === generatedKinds
      ? []
      : [`--nemesis ${nemesis.join(',') || 'none'}`]),
    ...(stalls ? [] : [reliable === true ? '--reliable' : '--no-stalls']),
  ];
}

async function search(
  program: SearchProgram,
  options: SimCommandOptions,
  given: GivenFlags,
  signal: AbortSignal,
): Promise<SearchResult> {
  const { firstSeed, workers } = options;
  const limitMs = options.for ?? (given.has('--seeds') ? Infinity : searchMsDefault);
  const seeds = given.has('--seeds') ? options.seeds : undefined;
  const beganMs = performance.now();
  const elapsedMs = (): number => performance.now() - beganMs;
  const done = { runs: 0, virtualSeconds: 0 };
  const progress = (): string => {
    const limit = limitMs === Infinity ? '' : ` of ${limitMs / msPerSecond}`;
    const time = `${Math.round(elapsedMs() / msPerSecond)}${limit} s`;
    return `Searching from seed ${firstSeed}: ${time}, ${done.runs} runs, ${Math.round(done.virtualSeconds)} virtual seconds`;
  };
  using _ = progressLine(progress);
  const result = await searchSeeds(program, {
    ...planShape(options, given),
    firstSeed,
    seeds,
    workers,
    signal,
    stalls: options.stalls ? 'all' : 'none',
    isTimeUp: () => elapsedMs() >= limitMs,
    onRun({ virtualSeconds }) {
      done.runs += 1;
      done.virtualSeconds += virtualSeconds;
    },
  });
  logLine(progress());
  return result;
}
