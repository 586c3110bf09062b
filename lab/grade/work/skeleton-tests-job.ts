/** Runs the tests of the instructor's skeleton on a submission's Raft. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { combine, type Files } from '../../raftgo/go-test/skeleton.ts';
import { readTestSuite } from '../../raftgo/go-test/test-suite.ts';
import { impactOfProblem, replayFlags } from '../../stages/course-tests/conclude-tests.ts';
import { decideTests, type DecidedTest } from '../../stages/course-tests/decide-tests.ts';
import { isObstacle, TestPrograms } from '../../stages/course-tests/test-programs.ts';
import type { StageContext } from '../../stages/stage.ts';
import { makeFoldersWritable } from '../../support/make-folder.ts';
import { copySubmission, removeLinks, replaceCopy } from '../submission/copy-submission.ts';
import { noEvidence, type CheckResult, type JobOutcome } from './job.ts';
import { goImage } from './node-under-test.ts';
import type { Task, TaskFolders } from './task.ts';

type TestsTask = Extract<Task, { kind: 'skeleton-tests' }>;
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
    const { files, changedSupport } = await combine(task.skeleton, student);
    const changed = Object.keys(changedSupport);
    return await runTests(task, top, files, control).then(
      (outcome) => (changed.length === 0 ? outcome : { ...outcome, replacedFiles: changed }),
      (error: unknown) => {
        if (!isObstacle(error) || changed.length === 0) throw error;
        return runTests(task, top, { ...files, ...changedSupport }, control);
      },
    );
  } catch (error) {
    if (!isObstacle(error) || error.code !== 'usage') throw error;
    const reason = error.message
      .replaceAll(`${top}/`, '')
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

async function runTests(
  { skeleton, tests, cluster, clock }: TestsTask,
  top: string,
  files: Files,
  { signal, onProgress }: Control,
): Promise<JobOutcome & { readonly verdict: 'examined' }> {
  await replaceCopy(top, async (temporary) => {
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(temporary, path)), { recursive: true });
      await writeFile(join(temporary, path), text);
    }
  });
  onProgress?.('building the tests');
  const suite = await readTestSuite(join(top, skeleton.raft), top);
  await using programs = new TestPrograms(suite, { signal }, { top, cluster, image: goImage });
  const program = await (clock === 'virtual' ? programs.preferred() : programs.real());
  const decided = await decideTests(programs, program, tests, onProgress);
  const checks = decided.map(checkOf);
  const real = decided
    .filter(({ usedRealTime }) => usedRealTime && program.clock === 'virtual')
    .map(({ test }) => test);
  const why = real.length > 0 ? `virtual time alone cannot decide ${real.join(', ')}` : program.whyRealTime;
  const clause = why?.replace(/^./, (first) => first.toLowerCase()).replace(/\.$/, '');
  return { verdict: 'examined', checks, features: [], ...(clause !== undefined && { whyRealTime: clause }) };
}

function checkOf({ test: check, outcome, problem }: DecidedTest): CheckResult {
  const about = { check, section: 'course-tests', says: `The course's ${check} passes.` };
  if (problem === undefined) return { ...about, outcome: 'pass', text: '' };
  const { reason, details = [], control, inRealTime } = problem;
  if (outcome === 'inconclusive')
    return {
      ...about,
      outcome: 'not-tried',
      cause: inRealTime === 'overloaded' ? 'lab' : 'unexplained',
      text: `${reason}; ${control}`,
    };
  return {
    ...about,
    outcome: outcome === 'passed' ? 'pass' : 'fail',
    seen: outcome === 'passed' ? `When the lab delays some goroutines: ${reason}` : reason,
    diagnosis: impactOfProblem(problem),
    text: [reason, ...details].join('\n'),
    replayFlags: replayFlags(problem, true),
  };
}
