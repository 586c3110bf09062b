/** Turns a search of the course's tests into checks, a summary and a failure screen. */
import { basename } from 'node:path';
import { concludeCheck, failedCheck, type CheckResult } from '../../../check/check-result.ts';
import { groupFailures } from '../../../check/rules/group-failures.ts';
import { commandFor, type NodeSpec } from '../../../cluster/node-spec.ts';
import { severityRow, type FailureScreen } from '../../../results/report/failure-screen.ts';
import { crashed, type Impact } from '../../../check/rules/impacts.ts';
import { countOf } from '../../../support/count-of.ts';
import type { FailedSeeds, Tally } from '../../raftgo/go-test/search-seeds.ts';
import { whyOptional, type TestSuite } from '../../raftgo/go-test/test-suite.ts';
import { excerptOf, functionAt, sourcesOf } from '../../../explain/marks/source-lines.ts';
import { shellWord } from '../../../support/shell-word.ts';
import { withFindings, withScreen } from '../../../stages/findings.ts';
import type { Finding, StageResult } from '../../../stages/result.ts';
import type { JudgedProblem } from './confirm-failure.ts';
import type { ListedProgram } from './test-programs.ts';

type ReportedProblem = JudgedProblem & { readonly replay: string };

export interface CourseTestsEvidence extends Pick<Tally, 'runs' | 'virtualSeconds'> {
  /** `passed` means that every selected test ran, that every run had a result, and that at least one passed. */
  readonly outcome: 'passed' | 'failed' | 'inconclusive';
  readonly clock?: ListedProgram['clock'];
  readonly whyRealTime?: ListedProgram['whyRealTime'] | undefined;
  readonly firstSeed?: number;
  /** The number of seeds that were planned. */
  readonly seeds?: number;
  /** The selected tests. */
  readonly tests: readonly string[];
  readonly problems: readonly ReportedProblem[];
}

interface EndedSearch {
  readonly spec: NodeSpec;
  readonly program: ListedProgram;
  readonly tests: readonly string[];
  /** The optional tests that were not selected. */
  readonly omitted: readonly string[];
  readonly range: { readonly firstSeed: number; readonly seeds: number };
  readonly stalls: boolean;
  readonly tally: Tally;
  /** Worst first. */
  readonly judged: readonly JudgedProblem[];
  /** The commands that replay the saved reproducers, by the name of the test. */
  readonly replays?: ReadonlyMap<string, string>;
}

const listedSeedsMax = 5;

export function concludeTests(search: EndedSearch): StageResult<CourseTestsEvidence> {
  const { program, tests, omitted, tally, judged } = search;
  const { clock, whyRealTime } = program;
  const problems = judged
    .map((problem) => ({
      ...problem,
      replay: commandFor('verify', search.spec, replayFlags(problem, search.stalls)),
    }))
    .toSorted((a, b) => Number(b.outcome === 'failed') - Number(a.outcome === 'failed'));
  const runsOf = (outcome: FailedSeeds['outcome']): number =>
    problems.filter((problem) => problem.outcome === outcome).flatMap(({ seeds }) => seeds).length;
  const runs = { ...tally.runs, failed: runsOf('failed'), inconclusive: runsOf('inconclusive') };
  const checks = [...tests, ...omitted].map((test) => checkOf(test, problems, search));
  const [first] = problems;
  const screenOf = (problem: ReportedProblem): FailureScreen => ({
    verdict: problem.outcome === 'failed' ? 'fail' : 'undecided',
    // A submission may have tests of its own, even in the course's files.
    headline: `The Go test ${problemTitle(problem, clock)}`,
    output: problem.details?.[0] === undefined ? [] : [problem.reason, ...problem.details],
    facts: [
      ['reason', problem.details?.[0] === undefined ? problem.reason : ''],
      [problem.outcome === 'failed' ? 'confirmed' : 'unconfirmed', problem.control ?? ''],
      ['real time', whyRealTime === undefined ? '' : `A replay may differ. ${whyRealTime}`],
    ],
    others: problems
      .filter((other) => other !== problem && other.outcome !== 'failed')
      .map((other) => describeProblem(other, clock)),
    counts: [['runs', describeRuns(runs)]],
    replay: (problem.outcome === 'failed' ? search.replays?.get(problem.test) : undefined) ?? problem.replay,
    links: [],
  });
  const evidence = {
    clock,
    whyRealTime,
    tests,
    ...search.range,
    runs,
    virtualSeconds: tally.virtualSeconds,
    problems,
  };
  if (first?.outcome === 'failed') {
    const [seed = 1] = first.seeds;
    const failure = {
      summary: problemTitle(first, clock),
      ...(clock === 'virtual' && { seed }),
    };
    const failures = problems
      .filter(({ outcome }) => outcome === 'failed')
      .map((problem) => findingOf(problem, screenOf(problem), program.suite));
    const findings = groupFailures(failures).map(([worst, ...rest]) => ({
      ...worst,
      screen: {
        ...worst.screen,
        others: [...rest.map(({ screen }) => screen.headline), ...(worst.screen.others ?? [])],
      },
    }));
    return {
      ...failure,
      checks: withFindings(checks, findings),
      evidence: { outcome: 'failed', ...evidence },
    };
  }
  const passed = checks.filter(({ outcome }) => outcome === 'passed');
  const seeds = Math.min(...passed.map(({ name }) => tally.passes.get(name) ?? 0));
  const how = clock === 'real' ? 'in real time' : `with ${countOf(seeds, 'seed')}`;
  const some = passed.length === tests.length ? '' : `${passed.length} of `;
  const isComplete = first === undefined && tally.passes.size === tests.length && passed.length > 0;
  return {
    checks: withScreen(checks, first && screenOf(first)),
    summary:
      passed.length === 0 ? 'no test has a result' : `${some}${countOf(tests.length, 'test')} passed ${how}`,
    notes:
      whyRealTime === undefined ? [] : [`The course's tests ran without seeds and stalls. ${whyRealTime}`],
    evidence: { outcome: isComplete ? 'passed' : 'inconclusive', ...evidence },
  };
}

const wrongData: Impact = { severity: 'data', consequence: 'A service or its clients can get wrong data.' };
const failedTest: Impact = {
  severity: 'progress',
  consequence: 'The test can fail in the same way under "go test".',
};

export function impactOfProblem({ kind, panic }: FailedSeeds): Impact {
  if (panic !== undefined) return crashed;
  return kind === 'safety' ? wrongData : failedTest;
}

function findingOf(problem: FailedSeeds, plain: FailureScreen, { ownFiles }: TestSuite): Finding {
  const { test: name, panic } = problem;
  const impact = impactOfProblem(problem);
  const screen = { ...plain, facts: [...(plain.facts ?? []), severityRow(impact)] };
  if (panic === undefined) return { name, ...impact, screen };
  const sources = sourcesOf(ownFiles.filter(({ path }) => path === panic.path));
  const at = { file: basename(panic.path), line: panic.line };
  const location = {
    ...at,
    function: functionAt(sources, at)?.name,
    action: 'a server panicked',
    excerpt: excerptOf(sources, at),
  };
  return { name, ...impact, symptom: 'crash', location, screen: { ...screen, location } };
}

function checkOf(name: string, problems: readonly ReportedProblem[], search: EndedSearch): CheckResult {
  const { spec, program, omitted, tally } = search;
  const skipped = { name, outcome: 'skipped', cause: 'no-evidence' } as const;
  const problem = problems.find(({ test }) => test === name);
  if (problem?.outcome === 'failed') {
    const concern = problem.kind === 'safety' ? 'safety' : 'liveness';
    return failedCheck(name, concern, problem.reason);
  }
  if (problem !== undefined)
    return { ...skipped, reason: fullReason(problem), remedy: `To see that run: ${problem.replay}` };
  const passes = tally.passes.get(name);
  if (passes !== undefined && passes > 0) return concludeCheck(name, { runs: passes });
  if (passes === 0) return { ...skipped, reason: 'the test called t.Skip', remedy: 'Remove that call.' };
  const remedy = `To run all tests: ${commandFor('verify', spec, '--stage course-tests --only . --seed 1')}`;
  if (omitted.includes(name))
    return { ...skipped, cause: 'feature', reason: whyOptional(program.suite, name) ?? '', remedy };
  return problems.some(({ outcome }) => outcome === 'failed')
    ? { ...skipped, cause: 'earlier-failure', reason: 'another test failed first', remedy }
    : { ...skipped, reason: 'the stage ran out of time', remedy };
}

export function replayFlags({ test, seeds, seedWithoutStalls }: JudgedProblem, stalls: boolean): string {
  const flags = `--stage course-tests --only ${shellWord(`^${test}$`)} --seed ${seedWithoutStalls ?? seeds[0]}`;
  return stalls && seedWithoutStalls === undefined ? flags : `${flags} --no-stalls`;
}

function describeProblem(problem: JudgedProblem, clock: ListedProgram['clock']): string {
  return `${problemTitle(problem, clock)}: ${fullReason(problem)}`;
}

function fullReason({ outcome, reason, control }: JudgedProblem): string {
  return outcome === 'failed' || control === undefined ? reason : `it reported "${reason}", but ${control}`;
}

function problemTitle({ test, outcome, seeds }: FailedSeeds, clock: ListedProgram['clock']): string {
  const more = seeds.length > listedSeedsMax ? ` and ${seeds.length - listedSeedsMax} more` : '';
  const listed = `${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.slice(0, listedSeedsMax).join(', ')}${more}`;
  return `${test} ${outcome === 'failed' ? 'failed' : 'has no result'} ${clock === 'real' ? 'in real time' : `with ${listed}`}`;
}

export function describeRuns(runs: Tally['runs']): string {
  const counts = Object.entries(runs).filter(([outcome, count]) => count > 0 || outcome === 'passed');
  return counts.map(([outcome, count]) => `${count} ${outcome}`).join(', ');
}
