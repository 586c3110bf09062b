/** Builds a student's code for the simulator, and stores and reports one run like that of a real cluster. */
import { join } from 'node:path';
import { buildCourseWasm } from '../course/build-wasm.ts';
import { reportProgress } from '../course/choose-node.ts';
import { readCourseFolder, type CourseFolder } from '../course/course-folder.ts';
import { withoutComments } from '../course/go-source.ts';
import { readHints } from '../course/mapping.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import type { SearchInfo } from '../results/report/search-info.ts';
import { nodeRecord, testedNode } from '../results/run-store/node-record.ts';
import { createRunDirectory } from '../results/run-store/run-directory.ts';
import type { UnjudgedInfo } from '../results/run-store/stored-run.ts';
import { loadCourseProgram, type CourseProgram } from '../sim/course/course-program.ts';
import { reliableConditions } from '../sim/course/reliable-conditions.ts';
import { simulateCourse } from '../sim/course/simulate-course.ts';
import { storeCourseRun } from '../sim/course/store-course-run.ts';
import type { CourseSeedResult } from '../sim/course-search/course-seed.ts';
import { explainFailure } from '../sim/course-search/explain-failure.ts';
import type { JudgedRun } from '../sim/course-search/identify-failure.ts';
import { sourcesOf } from '../sim/course-search/source-lines.ts';
import { flag, labCommand, nodeFlags } from '../support/lab-command.ts';
import { LabError } from '../support/lab-error.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { report } from './report.ts';
import { msPerSecond } from './sim-options.ts';

interface CourseChoice {
  readonly course: string;
  readonly hint?: string | undefined;
}

export interface BuiltCourse {
  readonly program: CourseProgram;
  readonly folder: CourseFolder;
}

interface RunFlags extends CourseChoice {
  readonly stalls: boolean;
  /** Whether the run has the conditions of grading, instead of those of its seed. It then has no stalls. */
  readonly reliable?: boolean;
  readonly shrink: boolean;
  readonly out: string;
  readonly json: boolean;
}

interface CourseReportOptions extends RunFlags {
  /** The command that repeats the run. */
  readonly replay: string;
  readonly signal: AbortSignal;
  readonly notes?: readonly string[];
  readonly search?: SearchInfo;
  /** The result that the search got for the same plan. */
  readonly first?: CourseSeedResult;
}

export async function buildForSim({ course, hint }: CourseChoice, signal: AbortSignal): Promise<BuiltCourse> {
  const hints = hint === undefined ? {} : await readHints(hint);
  const folder = await readCourseFolder(course);
  using _ = reportProgress(logLine, `Building ${course}`);
  return { folder, program: loadCourseProgram(await buildCourseWasm(course, { hints, signal })) };
}

export function scheduleFlags({ stalls, reliable = false }: Pick<RunFlags, 'stalls' | 'reliable'>): string[] {
  if (reliable) return ['--reliable'];
  return stalls ? [] : ['--no-stalls'];
}

/** Repeats a stored run of the simulator with the code that is now in the student's folder. */
export async function replayCourseRun(directory: string, options: RunFlags): Promise<number> {
  const { course, hint } = options;
  const file = join(directory, 'plan.json');
  const plan = await readStoredPlan(file);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const flags = [...nodeFlags({ course, hint }), ...flag('--plan', file), ...scheduleFlags(options)];
  const replay = [`${labCommand} sim`, ...flags].join(' ');
  return await reportCourseRun(await buildForSim(options, signal), plan, { ...options, replay, signal });
}

/** Runs a plan, explains a failure by its source lines, and returns the exit code. */
export async function reportCourseRun(
  built: BuiltCourse,
  plan: Plan,
  options: CourseReportOptions,
): Promise<number> {
  const { run, info } = await explainCourseRun(built, plan, options);
  logLine(`seed ${plan.seed}, digest ${run.digest}: ${run.judgement.verdict}`);
  return await report(run, { json: options.json, judgement: run.judgement, info });
}

/** Runs a plan, stores the run, and finds the source lines of its failure. */
export async function explainCourseRun(
  built: BuiltCourse,
  plan: Plan,
  options: Omit<CourseReportOptions, 'json'>,
): Promise<{ readonly run: JudgedRun; readonly info: UnjudgedInfo }> {
  const { program, folder } = built;
  const { course, hint, stalls, reliable, out, replay, signal, search, notes = [] } = options;
  const run = await runWithStacks(program, plan, options);
  const record = {
    ...nodeRecord({ course, hint }, { kind: 'process' }, {}),
    simulated: { stalls, ...(reliable === true && { reliable }) },
  };
  const directory = await createRunDirectory(out, 'sim-course', plan, record);
  await storeCourseRun(directory.path, run);
  const shrinks = options.shrink && run.judgement.verdict === 'fail' && run.stalls.length > 0;
  if (shrinks)
    logLine(
      `Seed ${plan.seed} failed. Searching for the stalls that it needs; Ctrl-C skips this.`,
      'progress',
    );
  const source = await explainFailure(program, run, { sources: sourcesOf(folder.files), shrinks, signal });
  return {
    run,
    info: {
      runId: directory.runId,
      cluster: 'sim',
      node: testedNode(record),
      replay,
      source,
      search,
      directory: join(out, directory.runId),
      durationsMs: { start: 0, run: Math.round(run.virtualSeconds * msPerSecond) },
      command: labCommand,
      notes: [...notes, ...notesOn(built, run)],
    },
  };
}

/** Runs the plan. Stacks are slow to record, so only a run that is known to fail is repeated with them. */
async function runWithStacks(
  program: CourseProgram,
  plan: Plan,
  options: Omit<CourseReportOptions, 'json'>,
): Promise<JudgedRun> {
  const { first, signal } = options;
  const stalls = options.stalls ? 'all' : 'none';
  const conditions = options.reliable === true ? reliableConditions : undefined;
  if (first?.verdict === 'fail') return repeated(first.digest);
  const run = await simulateCourse(program, { plan, conditions, stalls, signal });
  if (signal.aborted) throw new LabError('interrupted', `interrupted while simulating seed ${plan.seed}`);
  return run.judgement.verdict === 'fail' ? repeated(run.digest) : run;

  async function repeated(digest: string): Promise<JudgedRun> {
    const again = await simulateCourse(program, { plan, conditions, stalls, recordsStacks: true });
    if (again.digest === digest) return again;
    throw new LabError(
      'environment',
      `Seed ${plan.seed} failed, but its replay took another course (digest ${again.digest} instead of ${digest}). This is a bug in the lab; please report it.`,
    );
  }
}

/** The faults that never restart a node. */
const faultsWithoutRestart = 'partition,pause';

function notesOn({ program, folder }: BuiltCourse, { judgement }: JudgedRun): string[] {
  const neverSaves =
    folder.skeleton === 'mit' &&
    !folder.files.some(
      ({ path, text }) =>
        !/(?:persister|config|_test)\.go$/.test(path) && /\.Save\w*\(/.test(withoutComments(text)),
    );
  const hasRestart = [...judgement.facts.lives.values()].some(({ length }) => length > 1);
  return [
    ...(neverSaves && hasRestart && judgement.verdict === 'fail'
      ? [
          `Your code never saves its state (part 3C), so a restarted node forgets it. To test without restarts, add --nemesis ${faultsWithoutRestart}.`,
        ]
      : []),
    ...(program.isPrintSafe
      ? []
      : ['With this version of Go, adding a print statement can change the run of a seed.']),
  ];
}
