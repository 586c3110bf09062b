/** What the commands that search seeds or replay them share: the build, and the report of one run. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { buildNode } from '../prepare/build-node.ts';
import { loadGuest } from '../sim/guest/load-guest.ts';
import { usage } from '../support/lab-error.ts';
import { CannotSimulate } from '../raftgo/not-simulated.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { changedNode } from '../sim/changed-node.ts';
import { buildForSimulator, type BuiltCourse, type CourseChoice } from '../sim/raftgo/build-for-simulator.ts';
import type { Reference, SearchSubject } from '../sim/search/subject.ts';
import { simulatedRunStage, type SimulatedRunOptions } from '../stages/search/simulated-run.ts';
import type { StageContext } from '../stages/stage.ts';
import { parseJson } from '../support/parse-json.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { printRun } from './report.ts';

type ReportOptions = SimulatedRunOptions & { readonly json: boolean };

const onProgress = (text: string): void => logLine(text, 'progress');

/** @throws CannotSimulate if the code is valid, but has to be tested in real time */
export async function buildForSim(choice: CourseChoice, signal: AbortSignal): Promise<BuiltCourse> {
  const built = await buildForSimulator(choice, { onProgress, signal });
  if ('program' in built) return built;
  throw new CannotSimulate(choice.course, built);
}

/** A `NodeSpec` is that of a guest. */
type Choice = CourseChoice | Reference | NodeSpec;

export async function subjectOf(choice: Choice, signal: AbortSignal): Promise<SearchSubject> {
  if ('program' in choice) {
    const guest = await loadGuest(await buildNode(choice, { logLine, signal }));
    if (guest !== undefined) return guest;
    throw usage(
      'The run was simulated, but raft-lab.json has no field "simulation" now. Restore it, or add --cluster process.',
    );
  }
  if ('course' in choice) return buildForSim(choice, signal);
  // Rejects an unknown mutant or variant before a worker starts.
  changedNode(choice);
  return choice;
}

/** Repeats a stored run of the simulator with the node's present code. */
export async function replaySimulatedRun(
  directory: string,
  choice: Choice,
  { out, expected, ...options }: ReportOptions & Pick<StageContext, 'out' | 'expected'>,
): Promise<number> {
  const plan = await readPlanAsWritten(join(directory, 'plan.json'));
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const subject = await subjectOf(choice, signal);
  return await reportSimulatedRun(subject, { out, expected, signal, logLine }, plan, {
    ...options,
    keepsPlan: true,
  });
}

/** Keeps the order of the fields, which validation changes. The history quotes them, and the digest covers its text. */
async function readPlanAsWritten(file: string): Promise<Plan> {
  const plan = await readStoredPlan(file);
  const written = parseJson(await readFile(file, 'utf8'));
  return isDeepStrictEqual(written, plan) ? (written as Plan) : plan;
}

/** Runs a plan, prints its verdict, and returns the exit code. */
export async function reportSimulatedRun(
  subject: SearchSubject,
  context: StageContext,
  plan: Plan,
  { json, ...options }: ReportOptions,
): Promise<number> {
  const stage = await simulatedRunStage(subject, { ...context, onProgress }, plan, {
    ...options,
    onDigest: logLine,
  });
  return printRun(stage, { json, expected: context.expected });
}
