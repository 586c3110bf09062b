/**
 * Runs a checkpoint's tests on a guest in this thread, and keeps in memory what other stages write into reports. It
 * needs no files and no real node, so it also runs in a browser.
 */
import { raftRules } from '../../check/rules/rules.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { caseViewerPage } from '../../conformance/report/case-viewer.ts';
import { findingScreen, suiteFailure } from '../../conformance/report/suite-failure.ts';
import { newFindings } from '../../conformance/runner/expected-results.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import type { Starter } from '../../conformance/runner/node-profiles.ts';
import { isDeviation, isUnmetCase, type TestResult } from '../../conformance/runner/test-result.ts';
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { Row } from '../../results/report/failure-screen.ts';
import { runViewerPage } from '../../results/report/run-viewer.ts';
import type { Language } from '../../results/story/text.ts';
import type { GuestProgram } from '../../sim/guest/guest.ts';
import { examineAndLocate } from '../../sim/raftgo-search/locate-api.ts';
import { locateCaseFailure } from '../../sim/raftgo-search/locate-case.ts';
import { testCourseProgram } from '../../sim/raftgo/course-cases.ts';
import type { CoursePlanOptions } from '../../sim/raftgo/course-plan.ts';
import { requireWithinLimits } from '../../sim/raftgo/guest-errors.ts';
import { simulateCourse } from '../../sim/raftgo/simulate-course.ts';
import { sourceOf } from '../../sim/search/failure-source.ts';
import { searchPlan } from '../../sim/search/search-seed.ts';
import { apiResult } from '../api-result.ts';
import { checkOfCase, findingOfCases, resultNotRun } from '../case-checks.ts';
import type { ConformanceEvidence } from '../conformance-stage.ts';
import type { StageResult } from '../result.ts';
import { runResult } from '../run-result.ts';
import { addRun, concludeSearch, emptyTally } from '../search/tally.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { withUnmetCase } from '../unmet-case.ts';
import { selectionRunner, type SelectionResult } from './run-selection.ts';
import type { Selection } from './selection.ts';

export interface Report {
  readonly logs: NodeLogs;
  readonly viewer?: () => string | undefined;
  /** What the screen lacks: the seed of a run, or the rule of a test case in the reader's language. */
  readonly rows?: readonly Row[];
}

const node = { program: { kind: 'command' } } as const;

export class SimulatorTesters {
  readonly guest: GuestProgram;
  /** A screen's field `report` is an index into this list. */
  readonly reports: Report[] = [];
  readonly #language: Language;
  readonly #locate: typeof locateCaseFailure | undefined;
  readonly #select = selectionRunner(node, {
    api: (context, checks) => this.#api(context, checks),
    cases: (context, cases, _, features) => this.#cases(context, cases, { features }),
    plan: () => Promise.reject(new Error('a plan needs a real cluster')),
  });

  /** @param findsLines whether a failed test case is repeated with stacks, to find its source line */
  constructor(guest: GuestProgram, language: Language, { findsLines = true } = {}) {
    this.#locate = findsLines ? locateCaseFailure : undefined;
    this.guest = guest;
    this.#language = language;
  }

  select(context: StageContext, selection: Selection): Promise<SelectionResult> {
    return this.#select(context, selection, { name: 'features' });
  }

  /** Unlike the command line, it does not shrink the plan of a failure, which would take up to 50 more runs. */
  async search(
    { signal }: StageContext,
    guest: GuestProgram,
    seeds: number,
    shape: Omit<CoursePlanOptions, 'seed'>,
  ): Promise<StageResult> {
    let tally = emptyTally;
    let inconclusive: StageResult | undefined;
    for (let seed = 1; seed <= seeds; seed += 1) {
      const settings = { plan: searchPlan(guest, { ...shape, seed }) };
      const run = await simulateCourse(guest, { ...settings, signal });
      if (signal.aborted) throw interrupted('during the search of seeds');
      requireWithinLimits(guest, run.limit);
      const { judgement, logs, digest } = run;
      if (judgement.verdict === 'pass') {
        tally = addRun(tally, { seed, doubt: undefined, examined: {}, expected: [] });
        continue;
      }
      const source = await sourceOf(guest, run, settings, { shrink: false, signal });
      const info = {
        ...({ runId: '', node: '', directory: '', command: '', cluster: 'sim', source } as const),
        durationsMs: { start: 0, run: 0, check: 0 },
      };
      const viewer = (): string | undefined => runViewerPage(judgement, source);
      const rows = [['seed', `${seed}, digest ${digest}`]] as const;
      const result = this.#withReport(runResult(judgement, info, this.#language), { logs, viewer, rows });
      if (judgement.verdict !== 'undecided') return result;
      inconclusive ??= result;
    }
    return inconclusive ?? concludeSearch(tally);
  }

  async #api({ signal }: StageContext, checks: Selection['api']) {
    const { logs, ...evidence } = await examineAndLocate(this.guest, checks, signal);
    if (signal.aborted) throw interrupted('before all API checks had run');
    const result = apiResult(node, evidence.findings, { logs }, { isCoursework: true, command: '' });
    return this.#withReport({ ...result, evidence }, { logs });
  }

  async #cases(
    { signal }: StageContext,
    cases: readonly TestCase[],
    starter: Starter,
  ): Promise<StageResult<ConformanceEvidence>> {
    const results = await untilUnmet(this.guest, cases, starter, signal, this.#locate);
    if (signal.aborted) throw interrupted('before all test cases had run');
    const evidence = { results, command: '', run: { results, simulated: new Set<string>(), ms: 0 } };
    const stage = {
      checks: results.map((result) => checkOfCase(node, {}, result)),
      findings: newFindings(results, undefined).map((each) =>
        findingOfCases(each, findingScreen(each, evidence)),
      ),
      screen: suiteFailure(evidence),
      summary: '',
      evidence,
    };
    const last = results.at(-1);
    if (!isUnmetCase(last)) return stage;
    const rule = isDeviation(last) && last.isCrash !== true ? last.rule : last.testCase.rule;
    return this.#withReport(withUnmetCase(stage, last), {
      logs: new Map([['n1', last.output ?? '']]),
      viewer: () => caseViewerPage(last),
      rows: this.#language === 'zh' ? [['translation', raftRules[rule].correct.zh]] : [],
    });
  }

  #withReport<Result extends StageResult>(result: Result, report: Report): Result {
    const index = this.reports.push(report) - 1;
    return { ...result, screen: result.screen && { ...result.screen, report: String(index) } };
  }
}

async function untilUnmet(
  guest: GuestProgram,
  cases: readonly TestCase[],
  starter: Starter,
  signal: AbortSignal,
  locate: typeof locateCaseFailure | undefined,
): Promise<TestResult[]> {
  const results: TestResult[] = [];
  try {
    for await (const result of testCourseProgram(guest, cases, signal, locate, starter)) {
      results.push(result);
      if (isUnmetCase(result)) break;
    }
  } catch (error) {
    const next = cases[results.length];
    if (!(error instanceof NodeNotTestable) || next === undefined) throw error;
    const { transcript, output, cause } = error;
    results.push({ ...resultNotRun(next, error, cause instanceof NodeStartError), transcript, output });
  }
  return results;
}
