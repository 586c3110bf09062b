/** Stores one simulated run of a student's code like that of a real cluster, and explains its failure. */
import { join } from 'node:path';
import { describeNode } from '../../cluster/node-spec.ts';
import { withoutComments } from '../../course/go-source.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { SearchInfo } from '../../results/report/search-info.ts';
import { nodeRecord, testedNode } from '../../results/run-store/node-record.ts';
import { createRunDirectory } from '../../results/run-store/run-directory.ts';
import type { UnjudgedInfo } from '../../results/run-store/stored-run.ts';
import { labCommand } from '../../support/lab-command.ts';
import { LabError } from '../../support/lab-error.ts';
import type { BuiltCourse } from '../course/build-for-simulator.ts';
import type { CourseProgram } from '../course/course-program.ts';
import type { CourseRunOptions } from '../course/course-run.ts';
import { reliableConditions } from '../course/reliable-conditions.ts';
import { simulateCourse } from '../course/simulate-course.ts';
import { storeCourseRun } from '../course/store-course-run.ts';
import type { CourseSeedResult } from './course-seed.ts';
import { explainFailure } from './explain-failure.ts';
import type { JudgedRun } from './identify-failure.ts';

export interface ExplainRunOptions extends Pick<CourseRunOptions, 'ignoredRules'> {
  readonly stalls: boolean;
  /** Whether the run has the conditions of grading, instead of those of its seed. It then has no stalls. */
  readonly reliable?: boolean;
  /** Whether to search for the stalls that a failure needs. */
  readonly shrink: boolean;
  /** The folder in which the run's directory is created. */
  readonly out: string;
  /** The command that repeats the run. */
  readonly replay: string;
  readonly signal: AbortSignal;
  readonly onProgress?: (text: string) => void;
  readonly notes?: readonly string[];
  readonly search?: SearchInfo;
  /** The result that the search got for the same plan. */
  readonly first?: CourseSeedResult;
}

/** Runs a plan, stores the run, and finds the source lines of its failure. */
export async function explainCourseRun(
  built: BuiltCourse,
  plan: Plan,
  options: ExplainRunOptions,
): Promise<{ readonly run: JudgedRun; readonly info: UnjudgedInfo }> {
  const { program, choice } = built;
  const { stalls, reliable, out, replay, signal, search, ignoredRules, notes = [] } = options;
  const run = await runWithStacks(program, plan, options);
  const course = { kind: 'course', folder: choice.course, hint: choice.hint } as const;
  const spec = { program: course, cluster: 'process', env: program.env } as const;
  const record = {
    ...nodeRecord({ spec, program: course, kind: 'process' }),
    simulated: { stalls, ...(reliable === true && { reliable }) },
  };
  const directory = await createRunDirectory(out, 'sim-course', plan, record);
  await storeCourseRun(directory.path, run);
  const shrinks = options.shrink && run.judgement.verdict === 'fail' && run.stalls.length > 0;
  if (shrinks)
    options.onProgress?.(
      `Seed ${plan.seed} failed. Searching for the stalls that it needs; Ctrl-C skips this.`,
    );
  const source = await explainFailure(program, run, { ignoredRules, shrinks, signal });
  return {
    run,
    info: {
      runId: directory.runId,
      cluster: 'sim',
      node: testedNode(record),
      tested: describeNode(spec),
      replay,
      source,
      search,
      directory: join(out, directory.runId),
      durationsMs: { start: 0, run: Math.round(run.virtualSeconds * 1_000) },
      command: labCommand,
      notes: [...notes, ...notesOn(built, run)],
    },
  };
}

/** Runs the plan. Stacks are slow to record, so only a run that is known to fail is repeated with them. */
async function runWithStacks(
  program: CourseProgram,
  plan: Plan,
  options: ExplainRunOptions,
): Promise<JudgedRun> {
  const { first, signal, ignoredRules } = options;
  const stalls = options.stalls ? 'all' : 'none';
  const conditions = options.reliable === true ? reliableConditions : undefined;
  if (first?.verdict === 'fail') return repeated(first.digest);
  const run = await simulateCourse(program, { plan, conditions, stalls, ignoredRules, signal });
  if (signal.aborted) throw new LabError('interrupted', `interrupted while simulating seed ${plan.seed}`);
  return run.judgement.verdict === 'fail' ? repeated(run.digest) : run;

  async function repeated(digest: string): Promise<JudgedRun> {
    const again = await simulateCourse(program, {
      plan,
      conditions,
      stalls,
      ignoredRules,
      recordsStacks: true,
    });
    if (again.digest === digest) return again;
    throw new LabError(
      'environment',
      `Seed ${plan.seed} failed, but its replay took another course (digest ${again.digest} instead of ${digest}). This is a bug in the lab; please report it.`,
    );
  }
}

/** The faults that never restart a node. */
const faultsWithoutRestart = 'partition,pause';

/** Matches a call that saves, also of a method that the student has added to the Persister. */
const saveCall = /\.\w*Save\w*\(|\bpersister\.(?!Read|Copy|\w*Size)\w+\(/;

function notesOn({ program, folder }: BuiltCourse, { judgement }: JudgedRun): string[] {
  const neverSaves =
    folder.skeleton === 'mit' &&
    !folder.files.some(
      ({ path, text }) => !/(?:config|_test)\.go$/.test(path) && saveCall.test(withoutComments(text)),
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
