/**
 * `verify --rubric` and `grade` hand the same tests to the stages, for every example submission. Nothing is built, and
 * the stages are stubs that record their arguments and pass.
 */
import { hash } from 'node:crypto';
import { cp, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, jest } from '@jest/globals';
import { samples } from '../../../examples/mit/samples.ts';
import { skeletonYears, writeSolution } from '../../../examples/mit/write-solution.ts';
import { judge } from '../../check/verdict.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import type { ApiCheck } from '../../conformance/api/check.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { features as allFeatures, type Feature } from '../../formats/plan/features.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { runStages, type StageGroups } from '../../stages/run-stages.ts';
import type { Search } from '../../stages/search/search.ts';
import type { StageContext } from '../../stages/stage.ts';
import { testOnLinux } from '../../support/testing/test-with.ts';
import type { Submission } from '../../teach/grade/submission/submission.ts';
import { smallRun } from '../../teach/grade/testdata/small-run.ts';
import type { JobOutcome } from '../../teach/grade/work/job-outcome.ts';
import type { WorkerPool } from '../../teach/grade/work/worker-pool.ts';

type Named = readonly { readonly name: string }[];

let handed = new Set<string>();
let features: readonly Feature[] = [];

function passing(kind: string, tests: Named, evidence: object): Promise<object> {
  for (const { name } of tests) handed.add(`${kind} ${name}`);
  const checks = tests.map((test) => ({ name: test.name, outcome: 'passed', examined: {}, evidence: [] }));
  return Promise.resolve({ summary: '', checks, evidence });
}

function stubTestbed(spec: NodeSpec): object {
  const fields = 'manifest' in spec.program ? Object.keys(spec.program.manifest) : ['course'];
  const canSimulate = fields.some((field) => ['course', 'simulation', 'reference', 'mutant'].includes(field));
  const simulator = { runClocked: () => Promise.resolve({ features }) };
  const host = { whyNot: () => undefined };
  const runsOwnCode = !('manifest' in spec.program) || 'simulation' in spec.program.manifest;
  return {
    node: { spec, program: spec.program, kind: 'process' },
    real: { ...host, clock: 'real', node: { spec } },
    virtual: canSimulate ? { ...host, clock: 'virtual', simulator, runsOwnCode } : { reason: '', remedy: '' },
  };
}

const judgement = judge(smallRun());
const stubs = {
  'conformance/api/api-stage.ts': {
    selectedApiStage(_testbed: unknown, _context: unknown, checks: readonly ApiCheck[]) {
      // This stage finds the features itself, and skips the checks of the others.
      const applicable = checks.filter(({ feature }) => feature === undefined || features.includes(feature));
      return passing('api', applicable, { results: [], features });
    },
  },
  'conformance/stages/conformance-stage.ts': {
    conformanceStage(_testbed: unknown, _context: unknown, { cases }: { cases: Named }) {
      const results = cases.map((testCase) => ({ name: testCase.name, testCase, outcome: 'passed' }));
      return passing('case', cases, { results, run: { results, simulated: new Set() } });
    },
  },
  'sim/stages/counterexample-stage.ts': {
    counterexampleStage: (_testbed: unknown, _context: unknown, tests: Named) =>
      passing('scenario', tests, { features, results: [] }),
  },
  'sim/stages/real-scenario-stage.ts': {
    realScenarioStage: (_testbed: unknown, _context: unknown, tests: Named) =>
      passing('stepped scenario', tests, { features, results: [] }),
  },
  'stages/search/search-stage.ts': {
    searchStage(_testbed: unknown, _context: unknown, search: Search) {
      const { seeds, firstSeed, ms, workMax, shape, stalls, ignoredRules = [] } = search;
      const name = JSON.stringify({ seeds, firstSeed, ms, workMax, shape, stalls, ignoredRules });
      return passing('search', [{ name }], { runs: [], passed: seeds, inconclusive: [] });
    },
  },
  'stages/selection/plan-stage.ts': {
    planStage(_testbed: unknown, _context: unknown, { plan }: { plan: Plan }) {
      const name = `of ${plan.durationMs} ms, ${hash('sha256', JSON.stringify(plan))}`;
      return passing('plan', [{ name }], { judgement, info: { directory: join(top, 'run') } });
    },
  },
  // A student's own Go tests stand in for those of a skeleton, which this class has none of.
  'teach/stages/course-tests-stage.ts': {
    courseTestsStage: () => Promise.resolve({ summary: '', checks: [] }),
    gradedRuns: {},
  },
  'conformance/stages/probe-disks.ts': { probeDisks: () => Promise.resolve(undefined) },
  'prepare/build-testbed.ts': {
    buildTestbed: (spec: NodeSpec) => Promise.resolve(stubTestbed(spec)),
  },
  'teach/grade/work/graded-testbed.ts': {
    gradedTestbed: (_cleanup: unknown, { spec }: BuiltNode) => Promise.resolve(stubTestbed(spec)),
    notSimulable: String,
  },
  'cli/show-stages.ts': {
    showStages: (_subject: unknown, groups: StageGroups, context: StageContext) => runStages(groups, context),
  },
};
for (const [path, stub] of Object.entries(stubs)) jest.unstable_mockModule(`../../${path}`, () => stub);

const { findNode } = await import('../../prepare/find-node.ts');
const { verifyRubric } = await import('../verify-rubric.ts');
const { gradeSubmission } = await import('../../teach/grade/grade-submission.ts');
const { courseRubric, defaultRubric, readRubric } = await import('../../teach/grade/rubric/read-rubric.ts');
const { findSubmissions } = await import('../../teach/grade/submission/find-submissions.ts');
const { isCourse, isSimulatedStarter } = await import('../../teach/grade/submission/submission.ts');
const { circumstancesOf, Journal } = await import('../../teach/grade/work/journal.ts');
const { runTask } = await import('../../teach/grade/work/run-task.ts');

const top = await mkdtemp(join(tmpdir(), 'raft-lab-same-tests-'));
afterAll(() => rm(top, { recursive: true, force: true }));
const examples = join(import.meta.dirname, '../../../examples');
await writeSolution(join(top, 'mit/samples'), { patches: samples });
for (const year of skeletonYears) await writeSolution(join(top, `mit/${year}`), { year });
await cp(join(examples, 'starters'), join(top, 'starters'), { recursive: true });
const submissions: Submission[] = [];
for (const folder of [join(examples, 'class'), join(top, 'starters'), join(top, 'mit')])
  submissions.push(...(await findSubmissions(folder, join(top, 'found'))));
const rubrics = { default: await readRubric(defaultRubric), course: await readRubric(courseRubric) };
const { signal } = new AbortController();

async function testsOf(entryPoint: (out: string) => Promise<unknown>): Promise<string[]> {
  handed = new Set();
  await entryPoint(await mkdtemp(join(top, 'out-')));
  return [...handed].toSorted();
}

async function grade(submission: Submission, spec: NodeSpec, out: string): Promise<void> {
  const passed: JobOutcome = { verdict: 'pass', findings: [], remarks: [] };
  const { manifest } = submission;
  const plumbing = isSimulatedStarter(submission) &&
    'name' in manifest && { plumbing: { manifest, edited: [] } };
  const built: JobOutcome = {
    ...passed,
    ...((isCourse(submission) || plumbing) && { isSimulated: true, ...plumbing }),
  };
  const pool: Pick<WorkerPool, 'do'> = {
    async do(task, folders) {
      await mkdir(folders.copy, { recursive: true });
      const outcome =
        task.kind === 'prepare' || task.kind === 'course-tests' || task.kind === 'skeleton-tests'
          ? built
          : await runTask({ spec } as BuiltNode, task, folders, { factor: 1, says: '' }, { signal });
      return { response: { kind: 'outcome', outcome }, ms: 1, by: { worker: 'here', widening: 1 } };
    },
  };
  const rubric = rubrics[isCourse(submission) ? 'course' : 'default'];
  const about = { rubric, cluster: 'process', clock: 'virtual', logLine: () => undefined } as const;
  const file = { path: join(out, 'journal.jsonl'), key: Buffer.alloc(32) };
  await using journal = await Journal.open({ ...about, ...file, circumstances: circumstancesOf(about) });
  const write = (): Promise<void> => Promise.resolve();
  await gradeSubmission({ ...about, out, copies: out, journal, pool, signal, write }, submission, 1);
}

async function expectSameTests(submission: Submission, listed: readonly Feature[]): Promise<void> {
  features = listed;
  const spec = await findNode({ folder: submission.directory });
  const options = { rubric: 'default', fromStart: true, json: false };
  const verified = await testsOf((out) => verifyRubric(spec, { out, signal }, options));
  const graded = await testsOf((out) => grade(submission, spec, out));
  expect(graded.length).toBeGreaterThan(20);
  expect(verified).toEqual(graded);
}

const testGrading = testOnLinux('grading');

testGrading.each(submissions)('$id gets the same tests', (submission) =>
  expectSameTests(submission, allFeatures),
);

const kinds = submissions.filter(({ id }) => ['python', 'reference', 'typescript', 'samples'].includes(id));

testGrading.each(kinds)('$id gets the same tests if it lacks features', async (submission) => {
  await expectSameTests(submission, ['rpc', 'idempotency']);
  await expectSameTests(submission, ['snapshot']);
});
