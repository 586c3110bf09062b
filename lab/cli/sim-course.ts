/** `raft-lab sim --course`: searches for a seed that makes a student's code fail, or runs one seed or plan. */
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import { generatedKinds, type FaultKind } from '../formats/plan/plan.ts';
import { openStore } from '../prepare/own-folders.ts';
import type { BuiltCourse } from '../sim/course/build-for-simulator.ts';
import { courseDefaults, courseKinds, generateCoursePlan } from '../sim/course/course-plan.ts';
import { searchSeeds, type SearchResult } from '../sim/campaign/search-seeds.ts';
import { flag } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { inconclusiveExitCode } from './exit-codes.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { seedMax } from '../formats/plan/generate/generate-plan.ts';
import { progressLine } from './progress-line.ts';
import { buildForSim, reportCourseRun, scheduleFlags, simCommand } from './sim-course-run.ts';
import { msPerSecond, type SimCommandOptions } from './sim-options.ts';

type CourseOptions = SimCommandOptions & { readonly course: string };
/** The flags that the user typed. */
type GivenFlags = ReadonlySet<string | undefined>;

const searchMsDefault = 60_000;

export async function simCourse(options: CourseOptions, given: GivenFlags): Promise<number> {
  rejectUnusedFlags(given);
  const shape = planShape(options, given);
  const generated = (seed: number) => generateCoursePlan({ ...shape, seed });
  const { seed, plan: file } = options;
  const plan =
    file === undefined ? undefined : await readPlanFile(file, generated(seed ?? options.firstSeed));
  const out = await openStore(given.has('--out') ? options.out : undefined);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const built = await buildForSim(options, signal);
  const command = sameRunCommand(options, given);
  if (plan !== undefined || seed !== undefined) {
    const replay = [command, ...flag('--plan', file), ...flag('--seed', seed?.toString())].join(' ');
    return await reportCourseRun(built, plan ?? generated(seed ?? 0), { ...options, out, replay, signal });
  }
  const { worst, info } = await search(built, options, given, signal);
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
  return await reportCourseRun(built, generated(worst.seed), {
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

/** Returns the options of the plans. Their defaults differ from those for the reference node. */
function planShape({ nodes, time, rate, nemesis }: CourseOptions, given: GivenFlags) {
  const kinds: readonly FaultKind[] = nemesis?.filter((kind) => courseKinds.includes(kind)) ?? courseKinds;
  const unsupported = nemesis === generatedKinds ? undefined : nemesis?.find((kind) => !kinds.includes(kind));
  if (unsupported !== undefined)
    throw usage(
      `The simulator has no fault "${unsupported}" for a raft.go. --nemesis takes all, none, or a list of: ${courseKinds.join(', ')}.`,
    );
  return {
    nodes: given.has('--nodes') ? nodes : courseDefaults.nodes,
    durationMs: given.has('--time') ? time * msPerSecond : courseDefaults.durationMs,
    rate: given.has('--rate') ? rate : courseDefaults.rate,
    kinds,
  };
}

/** Returns the command with all flags that determine a run, except for its seed and its plan. */
function sameRunCommand(options: CourseOptions, given: GivenFlags): string {
  const { nemesis } = options;
  const numbers = (['nodes', 'time', 'rate'] as const).filter((name) => given.has(`--${name}`));
  return [
    simCommand(options),
    ...numbers.map((name) => `--${name} ${options[name]}`),
    ...(nemesis === undefined || nemesis === generatedKinds
      ? []
      : [`--nemesis ${nemesis.join(',') || 'none'}`]),
    ...scheduleFlags(options),
  ].join(' ');
}

async function search(
  { program }: BuiltCourse,
  options: CourseOptions,
  given: GivenFlags,
  signal: AbortSignal,
): Promise<SearchResult> {
  const { firstSeed, workers } = options;
  const limitMs = options.for ?? (given.has('--seeds') ? Infinity : searchMsDefault);
  const seeds = Math.min(given.has('--seeds') ? options.seeds : Infinity, seedMax + 1 - firstSeed);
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
