/**
 * Runs grading jobs for a student's raft.go in virtual time. Whatever the simulator cannot decide runs in real
 * time instead, so the simulation neither awards nor deducts points that the rubric does not mean.
 *
 * Goroutines are never stalled. Stalls find races that a real run rarely shows, and rule out the properties
 * about timing, so they would change what the points of an existing rubric are for.
 */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { FaultKind } from '../../formats/plan/plan.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { fillRunDirectory } from '../../results/run-store/run-directory.ts';
import { judgeAndReport } from '../../results/run-store/stored-run.ts';
import { testCourseProgram } from '../../sim/course/course-cases.ts';
import { loadCourseProgram, type CourseProgram } from '../../sim/course/course-program.ts';
import { reliableConditions } from '../../sim/course/reliable-conditions.ts';
import { simulateCourse } from '../../sim/course/simulate-course.ts';
import { storeCourseRun } from '../../sim/course/store-course-run.ts';
import { labCommand } from '../../support/lab-command.ts';
import { judgeItem } from '../score/judge-item.ts';
import { decisiveOutcome, isOpen } from './attempts.ts';
import { readModule } from './course-module.ts';
import type { JobOutcome } from './job.ts';
import { checkCases } from './run-conformance.ts';
import { pruneRun } from './run-plan.ts';
import type { PlanTask, Task, TaskFolders } from './task.ts';

interface Simulation extends NonNullable<Task['simulation']> {
  readonly folders: TaskFolders;
  readonly signal: AbortSignal;
}

/** Resolves with undefined if the job was aborted. */
type Result = Promise<JobOutcome | undefined>;

/** The simulator's network carries whole messages, and its disks are not real. The other faults need both. */
const simulatedFaults: ReadonlySet<FaultKind> = new Set([
  ...(['partition', 'latency', 'lost-requests', 'lost-answers'] as const),
  ...(['kill', 'pause', 'fall-behind', 'burst', 'rest'] as const),
]);
const undecided = 'the simulated run did not decide everything';
const noModule = 'the submission was rebuilt on a machine that cannot build it for WebAssembly';

export async function simulatePlan(
  { plan, judgedBy, run, replay }: PlanTask,
  { folder, folders, signal }: Simulation,
  inRealTime: () => Result,
): Result {
  const unsupported = plan.schedule.find(({ fault }) => !simulatedFaults.has(fault.kind))?.fault.kind;
  if (unsupported !== undefined) return because(`the fault ${unsupported} is not simulated`, inRealTime());
  const program = await programIn(folders.copy);
  if (program === undefined) return because(noModule, inRealTime());
  const simulated = await simulateCourse(program, {
    plan,
    conditions: reliableConditions,
    stalls: 'none',
    signal,
  });
  if (signal.aborted) return undefined;
  const directory = join(folders.outputs, run);
  await rm(directory, { recursive: true, force: true });
  const record = nodeRecord({ course: folder }, { kind: 'process' }, {});
  await fillRunDirectory(directory, plan, { ...record, simulated: { stalls: false, reliable: true } });
  await storeCourseRun(directory, simulated);
  const { judgement } = await judgeAndReport(
    { plan, history: simulated.history },
    {
      runId: run,
      cluster: 'sim',
      node: 'course',
      directory,
      command: labCommand,
      replay,
      durationsMs: { start: 0, run: Math.round(simulated.virtualSeconds * 1_000) },
    },
  );
  const outcome = judgeItem(judgement, judgedBy, { run, replay });
  // A second simulation would end in the same way, so the retries of an inconclusive run need real time. So
  // does a pass with remarks: a simulation stops at a violation even if this part of the rubric ignores it.
  const isDecided =
    outcome.verdict === 'fail' ||
    (outcome.verdict === 'pass' && outcome.unchecked === undefined && outcome.remarks.length === 0);
  if (!isDecided)
    return because(
      simulated.limit === undefined
        ? undecided
        : `the simulation reached its limit on ${simulated.limit.kind}`,
      inRealTime(),
    );
  if (outcome.verdict === 'pass') await pruneRun(directory);
  return { ...outcome, simulatedWith: versionOf(program) };
}

export async function simulateCases(
  names: readonly string[],
  { replayCase, folders, signal }: Simulation,
  inRealTime: (names: readonly string[]) => Result,
): Result {
  const program = await programIn(folders.copy);
  if (program === undefined) return because(noModule, inRealTime(names));
  const node = { labSyncsWrites: true };
  const result = await checkCases(node, names, (cases) => testCourseProgram(program, cases, signal), signal);
  if (result === undefined) return undefined;
  const checks = result.checks.map((check) =>
    check.outcome === 'fail' ? { ...check, replay: `${replayCase} ${check.check}` } : check,
  );
  const outcome = { ...result, checks, simulatedWith: versionOf(program) };
  const open = checks.filter(isOpen).map(({ check }) => check);
  if (open.length === 0) return outcome;
  const rest = await because(`the simulator cannot decide ${open.join(', ')}`, inRealTime(open));
  return rest && decisiveOutcome(outcome, rest);
}

async function programIn(copy: string): Promise<CourseProgram | undefined> {
  const bytes = await readModule(copy);
  return bytes && loadCourseProgram(bytes);
}

/** The edits of Go's runtime change the runs, as another version of Go does. */
function versionOf({ goVersion, isPrintSafe }: CourseProgram): string {
  return isPrintSafe ? goVersion : `${goVersion} (unedited runtime)`;
}

async function because(whyRealTime: string, running: Result): Result {
  const outcome = await running;
  return outcome && { ...outcome, whyRealTime };
}
