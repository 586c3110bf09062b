/** Runs the tests of the instructor's skeleton on a submission's Raft. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { embeddedFiles } from '../../raftgo/data-files.ts';
import { CompileError } from '../../raftgo/go-build.ts';
import { combine, type Combination } from '../../raftgo/go-test/skeleton.ts';
import { readTestSuite } from '../../raftgo/go-test/test-suite.ts';
import { impactOfProblem, replayFlags } from '../../stages/course-tests/conclude-tests.ts';
import type { JudgedProblem } from '../../stages/course-tests/confirm-failure.ts';
import { decideTests, gradedRuns } from '../../stages/course-tests/decide-tests.ts';
import { isObstacle, TestPrograms } from '../../stages/course-tests/test-programs.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { makeFoldersWritable } from '../../../support/make-folder.ts';
import { copySubmission, removeLinks, replaceCopy } from '../submission/copy-submission.ts';
import { noEvidence, type JobCheck, type JobOutcome } from './job.ts';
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
    await copySubmission(source, top, removeLinks);
    const student = await readCourseFolder(join(top, manifest.course), top);
    const combined = await combine(task.skeleton, student);
    const outcome = await runWithSupport(task, top, combined, control);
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
  { skeleton, tests, cluster, clock }: TestsTask,
  top: string,
  { files, data }: Pick<Combination, 'files' | 'data'>,
  { signal, onProgress }: Control,
): Promise<Examined> {
  await replaceCopy(top, async (temporary) => {
    for (const [path, content] of Object.entries({ ...(data && embeddedFiles(data)), ...files })) {
      await mkdir(dirname(join(temporary, path)), { recursive: true });
      await writeFile(join(temporary, path), content);
    }
  });
  onProgress?.('building the tests');
  const suite = {
    ...(await readTestSuite(join(top, skeleton.raft), top)),
    data: data && {
      ...data,
      sources: data.sources.map((file) => ({ ...file, path: resolve(top, file.path) })),
    },
  };
  await using programs = new TestPrograms(suite, { signal }, { top, cluster, image: goImage });
  const program = await (clock === 'virtual' ? programs.preferred() : programs.real());
  const problems = await decideTests(programs, program, tests, onProgress);
  const checks = tests.map((test) => checkOf(test, problems));
  const clause = program.whyRealTime?.replace(/^./, (first) => first.toLowerCase()).replace(/\.$/, '');
  return { verdict: 'examined', checks, features: [], ...(clause !== undefined && { whyRealTime: clause }) };
}

function checkOf(check: string, problems: readonly JudgedProblem[]): JobCheck {
  const about = { check, section: 'course-tests', says: `The course's ${check} passes.` };
  const problem = problems.find(({ test }) => test === check);
  if (problem === undefined) return { ...about, outcome: 'pass', text: '' };
  const { outcome, reason, details = [], control, inRealTime, isTransient } = problem;
  const replayed = { ...about, replayFlags: replayFlags(problem, gradedRuns.stalls) };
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
