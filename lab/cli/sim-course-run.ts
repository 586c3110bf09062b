/** What the commands that simulate a student's code share: the build, and the report of one run. */
import { join } from 'node:path';
import { commandFor, nodeSpec } from '../cluster/node-spec.ts';
import { CannotSimulate } from '../course/not-simulated.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { buildForSimulator, type BuiltCourse, type CourseChoice } from '../sim/course/build-for-simulator.ts';
import { explainCourseRun, type ExplainRunOptions } from '../sim/course-search/explain-course-run.ts';
import { checkRun } from '../stages/check-run.ts';
import { flag } from '../support/lab-command.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { printRun } from './report.ts';

type ReportOptions = ExplainRunOptions & { readonly json: boolean };
type RunFlags = CourseChoice & Pick<ReportOptions, 'stalls' | 'reliable' | 'shrink' | 'out' | 'json'>;

const onProgress = (text: string): void => logLine(text, 'progress');

/** @throws CannotSimulate if the code is valid, but has to be tested in real time */
export async function buildForSim(choice: CourseChoice, signal: AbortSignal): Promise<BuiltCourse> {
  const built = await buildForSimulator(choice, { onProgress, signal });
  if ('program' in built) return built;
  throw new CannotSimulate(choice.course, built);
}

/** Returns the start of a command that simulates the same code again. */
export function simCommand({ course, hint, env = {} }: CourseChoice): string {
  return commandFor('sim', nodeSpec({ course, hint, env }));
}

export function scheduleFlags({ stalls, reliable = false }: Pick<RunFlags, 'stalls' | 'reliable'>): string[] {
  if (reliable) return ['--reliable'];
  return stalls ? [] : ['--no-stalls'];
}

/** Repeats a stored run of the simulator with the code that is now in the student's folder. */
export async function replayCourseRun(directory: string, options: RunFlags): Promise<number> {
  const file = join(directory, 'plan.json');
  const plan = await readStoredPlan(file);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const replay = [simCommand(options), ...flag('--plan', file), ...scheduleFlags(options)].join(' ');
  return await reportCourseRun(await buildForSim(options, signal), plan, { ...options, replay, signal });
}

/** Runs a plan, explains a failure by its source lines, and returns the exit code. */
export async function reportCourseRun(
  built: BuiltCourse,
  plan: Plan,
  options: ReportOptions,
): Promise<number> {
  const { run, info } = await explainCourseRun(built, plan, { ...options, onProgress });
  logLine(`seed ${plan.seed}, digest ${run.digest}: ${run.judgement.verdict}`);
  return await printRun(await checkRun(run, info, { logLine }, run.judgement), { json: options.json });
}
