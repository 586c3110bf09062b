/** Runs the tests of the instructor's skeleton on a submission's Raft or key-value service. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { embeddedFiles } from '../../raftgo/data-files.ts';
import { CompileError } from '../../raftgo/go-build.ts';
import { combine, type Combination, type Files } from '../../raftgo/go-test/skeleton.ts';
import { onLabRaft } from '../../raftgo/lab-raft.ts';
import { serviceFolders, serviceOn, type ServiceCourse } from '../../raftgo/service-folder.ts';
import { shellWord } from '../../../support/shell-word.ts';
import { courseTestsStage, gradedRuns } from '../../stages/course-tests-stage.ts';
import {
  impactOfProblem,
  replayFlags,
  type CourseTestsEvidence,
} from '../../stages/course-tests/conclude-tests.ts';
import type { JudgedProblem } from '../../stages/course-tests/confirm-failure.ts';
import { isObstacle } from '../../stages/course-tests/test-programs.ts';
import { describeMissingMember } from '../../../sim/counterexamples/layer.ts';
import type { StageResult } from '../../../stages/result.ts';
import { interrupted, type StageContext } from '../../../stages/stage.ts';
import { makeFoldersWritable } from '../../../support/make-folder.ts';
import { copySources, replaceFolder } from '../submission/copy-submission.ts';
import { noEvidence, type JobCheck, type JobOutcome } from './job-outcome.ts';
import { goImage } from './node-under-test.ts';
import type { Task, TaskFolders } from './task.ts';

type TestsTask = Extract<Task, { kind: 'skeleton-tests' }>;
type Examined = JobOutcome & { readonly verdict: 'examined' };
type Control = Pick<StageContext, 'signal' | 'onProgress'>;

export async function runSkeletonTests(
  task: TestsTask,
  { source, copy }: TaskFolders,
  control: Control,
): Promise<JobOutcome> {
  const { manifest } = task.submission;
  if ('problem' in manifest || manifest.course === undefined) throw new TypeError('this is not course code');
  const top = `${copy}.tests`;
  try {
    await copySources(source, top);
    const raft = await readCourseFolder(join(top, manifest.course), top);
    const service = task.skeleton.service && (await serviceOn(raft));
    const combined = await combine(task.skeleton, service ?? raft);
    // The first run replaces the student's files.
    const onOurs = service && (await combinedWithLabRaft(task, service));
    const own = await runWithSupport(task, top, combined, control);
    const outcome = onOurs === undefined ? own : await withLabRaftResults(own, task, top, onOurs, control);
    if (combined.changedTester.length === 0) return outcome;
    const note = `To repeat this run, restore the course's ${combined.changedTester.join(' and ')}.`;
    return withNote(outcome, testsWith('fail', outcome), note);
  } catch (error) {
    if (!isObstacle(error) || error.code !== 'usage') throw error;
    // The combined folder is about to be removed, so its files are named by their paths in the module.
    const reason = (error instanceof CompileError ? error.output : error.message)
      .replaceAll(`${top}/`, '')
      .replaceAll(`${relative('.', top)}/`, '')
      .replaceAll(/\s+/g, ' ')
      .slice(0, reasonLengthMax)
      .trim();
    return {
      verdict: 'skipped',
      skipped: { reason, remedy: 'Compare the submission with the skeleton.' },
      ...noEvidence,
    };
  } finally {
    await makeFoldersWritable(top);
    await rm(top, { recursive: true, force: true });
  }
}

const reasonLengthMax = 400;

/**
 * The skeleton's persister, `labgob` and `raftapi` decide, as in the course, unless the code builds only with its
 * own. The outcome names the replaced files if a failed test passes with the student's.
 */
async function runWithSupport(
  task: TestsTask,
  top: string,
  { files, changedSupport, data }: Combination,
  control: Control,
): Promise<Examined> {
  const replacedFiles = Object.keys(changedSupport);
  const withGiven = runTests(task, top, { files, data }, control);
  if (replacedFiles.length === 0) return withGiven;
  const withOwn = (tests: readonly string[]): Promise<Examined> =>
    runTests({ ...task, tests }, top, { files: { ...files, ...changedSupport }, data }, control);
  const given = await withGiven.catch(ignoreObstacle);
  if (given === undefined) return withOwn(task.tests);
  const failed = testsWith('fail', given);
  const own = failed.length === 0 ? undefined : await withOwn(failed).catch(ignoreObstacle);
  const passed = testsWith('pass', own);
  if (passed.length === 0) return given;
  const note = `It passes with your own ${replacedFiles.join(' and ')}, but grading uses the course's.`;
  return { ...withNote(given, passed, note), replacedFiles };
}

async function combinedWithLabRaft({ skeleton }: TestsTask, service: ServiceCourse): Promise<Combination> {
  const combined = await combine(skeleton, await onLabRaft(service));
  // The course renamed this method of its persister in 2023.
  if (skeleton.files[join(skeleton.raft, 'persister.go')]?.includes(') Save(') !== true) return combined;
  const files: Files = Object.fromEntries(
    Object.entries(combined.files).map(([path, text]) => [
      path,
      text.replaceAll('.SaveStateAndSnapshot(', '.Save('),
    ]),
  );
  return { ...combined, files };
}

/**
 * Repeats a service's failed tests on the lab's Raft, until one fails there too. A test counts even if it passes there,
 * as it does in the course: one pass in real time cannot show that the service has no race.
 */
async function withLabRaftResults(
  own: Examined,
  task: TestsTask,
  top: string,
  combined: Combination,
  control: Control,
): Promise<Examined> {
  const failed = testsWith('fail', own);
  const passed: string[] = [];
  let whyNotOnLabRaft: string | undefined;
  for (const test of failed) {
    const again = await runTests({ ...task, tests: [test] }, top, combined, control).catch(ignoreObstacle);
    const [check] = again?.checks ?? [];
    if (check?.outcome !== 'pass') {
      whyNotOnLabRaft = whyNoResult(check);
      break;
    }
    passed.push(test);
  }
  const note = "It passes on the lab's Raft, so the bug may be in your Raft.";
  const checks = withNote(own, passed, note).checks.map((each): JobCheck => {
    if (passed.includes(each.check)) return { ...each, passesOnLabRaft: true };
    return whyNotOnLabRaft !== undefined && failed.includes(each.check) ? { ...each, whyNotOnLabRaft } : each;
  });
  return { ...own, checks };
}

/** Returns undefined if the service has failed the test on the lab's Raft by its own fault. */
function whyNoResult(check: JobCheck | undefined): string | undefined {
  if (check === undefined) return "the service does not build on the lab's Raft";
  if (check.outcome === 'fail') return describeMissingMember(check.text);
  return `${check.check} had no result on the lab's Raft`;
}

function testsWith(wanted: JobCheck['outcome'], examined: Examined | undefined): string[] {
  return examined?.checks.filter(({ outcome }) => outcome === wanted).map(({ check }) => check) ?? [];
}

function withNote(examined: Examined, tests: readonly string[], note: string): Examined {
  const checks = examined.checks.map((each) =>
    tests.includes(each.check) ? { ...each, text: `${each.text}\n${note}` } : each,
  );
  return { ...examined, checks };
}

function ignoreObstacle(error: unknown): undefined {
  if (!isObstacle(error) || error.code !== 'usage') throw error;
}

async function runTests(
  task: TestsTask,
  top: string,
  { files, data }: Pick<Combination, 'files' | 'data'>,
  control: Control,
): Promise<Examined> {
  await replaceFolder(top, async (temporary) => {
    for (const [path, content] of Object.entries({ ...(data && embeddedFiles(data)), ...files })) {
      await mkdir(dirname(join(temporary, path)), { recursive: true });
      await writeFile(join(temporary, path), content);
    }
  });
  const { skeleton, tests, cluster, clock } = task;
  const sources = data?.sources.map((file) => ({ ...file, path: resolve(top, file.path) })) ?? [];
  const stages = new Map<string, StageResult<CourseTestsEvidence>>();
  for (const [folder, own] of Map.groupBy(tests, dirname)) {
    const choice = {
      course: join(top, skeleton.service?.folder ?? skeleton.raft, folder),
      data: data && { ...data, sources, workingFolder: join(data.workingFolder, folder) },
    };
    const stage = await courseTestsStage(choice, control, {
      ...gradedRuns,
      pattern: `^(${own.map((test) => basename(test)).join('|')})$`,
      isolation: { top, cluster, image: goImage },
      needsRealTime: clock !== 'virtual' || skeleton.service !== undefined,
      mustRun: true,
    });
    if (control.signal.aborted) throw interrupted("during the course's tests");
    for (const test of own) stages.set(test, stage);
  }
  const checks = tests.map((test) => checkOf(task, test, problemOf(basename(test), stages.get(test))));
  const [first] = stages.values();
  const clause =
    skeleton.service === undefined
      ? first?.evidence.whyRealTime?.replace(/^./, (letter) => letter.toLowerCase()).replace(/\.$/, '')
      : "only real threads show a service's data races and its speed";
  return { verdict: 'examined', checks, features: [], ...(clause !== undefined && { whyRealTime: clause }) };
}

/** Returns undefined if the test has passed, at once or when it was repeated in real time. */
function problemOf(
  test: string,
  stage: StageResult<CourseTestsEvidence> | undefined,
): JudgedProblem | undefined {
  const problem = stage?.evidence.problems.find((each) => each.test === test);
  if (problem !== undefined) return problem.inRealTime === 'passed' ? undefined : problem;
  const check = stage?.checks.find(({ name }) => name === test);
  if (check?.outcome === 'passed') return undefined;
  const reason = check?.outcome === 'skipped' ? check.reason : 'the test program does not have this test';
  return { test, outcome: 'inconclusive', reason, seeds: [gradedRuns.firstSeed] };
}

function replayOf(
  { skeleton: { service }, simulation }: TestsTask,
  check: string,
  problem: JudgedProblem,
): Pick<JobCheck, 'replayFlags'> {
  const flags = replayFlags(problem, gradedRuns.stalls);
  if (service === undefined || simulation === undefined) return { replayFlags: flags };
  const course = join(simulation.folder, '..', serviceFolders[service.api], dirname(check));
  return { replayFlags: `${flags} --cluster process --course ${shellWord(course)}` };
}

function checkOf(task: TestsTask, check: string, problem: JudgedProblem | undefined): JobCheck {
  const about = { check, section: 'course-tests', says: `The course's ${check} passes.` };
  if (problem === undefined) return { ...about, outcome: 'pass', text: '' };
  const { outcome, reason, details = [], control, inRealTime, isTransient } = problem;
  const replayed = { ...about, ...replayOf(task, check, problem) };
  if (outcome === 'inconclusive')
    return {
      ...replayed,
      outcome: 'not-tried',
      cause: inRealTime === 'overloaded' || isTransient ? 'lab' : 'unexplained',
      text: control === undefined ? reason : `${reason}; ${control}`,
    };
  return {
    ...replayed,
    outcome: 'fail',
    seen: reason,
    diagnosis: impactOfProblem(problem),
    text: [reason, ...details].join('\n'),
  };
}
