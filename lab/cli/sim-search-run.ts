/** What the commands that search seeds or replay them share: the build, and the report of one run. */
import { join } from 'node:path';
import { CannotSimulate } from '../course/not-simulated.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { changedNode } from '../sim/changed-node.ts';
import { buildForSimulator, type BuiltCourse, type CourseChoice } from '../sim/course/build-for-simulator.ts';
import { explainRun, type ExplainRunOptions } from '../sim/search/explain-run.ts';
import type { Reference, SearchSubject } from '../sim/search/subject.ts';
import { checkRun } from '../stages/check-run.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { printRun } from './report.ts';

type ReportOptions = ExplainRunOptions & { readonly json: boolean };

const onProgress = (text: string): void => logLine(text, 'progress');

/** @throws CannotSimulate if the code is valid, but has to be tested in real time */
export async function buildForSim(choice: CourseChoice, signal: AbortSignal): Promise<BuiltCourse> {
  const built = await buildForSimulator(choice, { onProgress, signal });
  if ('program' in built) return built;
  throw new CannotSimulate(choice.course, built);
}

export async function subjectOf(
  choice: CourseChoice | Reference,
  signal: AbortSignal,
): Promise<SearchSubject> {
  if ('course' in choice) return buildForSim(choice, signal);
  // Rejects an unknown mutant or variant before a worker starts.
  changedNode(choice);
  return choice;
}

/** Repeats a stored run of the simulator with the node's present code. */
export async function replaySimulatedRun(
  directory: string,
  choice: CourseChoice | Reference,
  options: Omit<ReportOptions, 'signal'>,
): Promise<number> {
  const plan = await readStoredPlan(join(directory, 'plan.json'));
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  return await reportSimulatedRun(await subjectOf(choice, signal), plan, {
    ...options,
    keepsPlan: true,
    signal,
  });
}

/** Runs a plan, explains a failure, and returns the exit code. */
export async function reportSimulatedRun(
  subject: SearchSubject,
  plan: Plan,
  options: ReportOptions,
): Promise<number> {
  const { expected, json } = options;
  const { run, info } = await explainRun(subject, plan, { ...options, onProgress });
  logLine(`seed ${plan.seed}, digest ${run.digest}: ${run.judgement.verdict}`);
  return await printRun(await checkRun(run, info, { expected, logLine }, run.judgement), { json, expected });
}
