/** One call of `verify --rubric`. It treats the user's node as a submission, and keeps its results in memory. */
import type { NodeSpec } from '../../../cluster/node-spec.ts';
import type { Manifest } from '../../../formats/manifest.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { isUnmet, type StageResult } from '../../../stages/result.ts';
import { untestedOf } from '../../../stages/stage-lines.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { ownCodeSimulator } from '../../../stages/testbed/testbed.ts';
import { jobAttemptsMax } from '../../../support/overload.ts';
import { apiChecksOf } from '../rubric/api-checks.ts';
import type { Item, Part, Rubric } from '../rubric/rubric.ts';
import { dependsOnClock, isAttempted, isLabNode } from '../submission/submission.ts';
import { decisiveOutcome } from '../work/attempts.ts';
import { jobKey, type JobProgress } from '../work/job.ts';
import { noEvidence, type JobOutcome } from '../work/job-outcome.ts';
import { gradedItems, isGradedByHarm, type Graded } from './graded-parts.ts';
import { missingFeatures, testFor } from './item-tests.ts';
import { essentialChecks, listTests } from './list-tests.ts';
import type { StageTest } from './rubric-test.ts';
import { runTest, type TestOptions } from './run-test.ts';

const gradedInRealTime = { reason: 'this kind of node is graded in real time', remedy: '' };

export class Verification {
  readonly rubric: Rubric;
  readonly testbed: SimTestbed;
  readonly isSimulated: boolean;
  readonly #progress = new Map<string, JobProgress>();
  readonly #graded: Graded;

  /** @param isSelected whether the user asked for the rubric's parts, whatever the node's manifest attempts */
  constructor(testbed: SimTestbed, rubric: Rubric, isSelected: boolean) {
    const own = manifestOf(testbed.node.spec);
    const manifest = isSelected ? { ...own, parts: rubric.parts.map(({ name }) => name) } : own;
    const submission = { id: '', digest: '', manifest };
    const canSimulate = dependsOnClock(submission);
    this.rubric = rubric;
    this.testbed = canSimulate || isLabNode(submission) ? testbed : { ...testbed, virtual: gradedInRealTime };
    this.isSimulated = canSimulate && ownCodeSimulator(testbed) !== undefined;
    this.#graded = { submission, progress: this.#progress };
    this.#record('prepare', {
      verdict: 'pass',
      ...noEvidence,
      ...(this.isSimulated && { isSimulated: true }),
    });
  }

  /** Returns the list as far as it is known. Only an instructor has a skeleton. */
  tests(): StageTest[] {
    return listTests(this.rubric, this.#graded).filter((test) => test.kind !== 'skeleton-tests');
  }

  dueTest(isWanted: (test: StageTest) => boolean): StageTest | undefined {
    return this.tests().find((test) => isWanted(test) && !this.#progress.has(jobKey(test)));
  }

  /** The other API checks run with their items. */
  openingTest(kind: 'contract' | 'counterexamples'): StageTest | undefined {
    const test = this.dueTest((each) => each.kind === kind);
    if (test?.kind !== 'contract') return test;
    return { ...test, checks: test.checks.filter((name) => essentialChecks.includes(name)) };
  }

  knowsFeatures(): boolean {
    const [first] = this.tests();
    return first !== undefined && this.#progress.get(first.kind)?.outcome.verdict === 'examined';
  }

  /** Whether the item has a result in a grade, be it only that the node lacks a feature. */
  isGraded(part: Part, item: Item): boolean {
    const { submission } = this.#graded;
    if (!isAttempted(submission, part) || !gradedItems(part, submission).includes(item)) return false;
    return this.missingFeatures(part, item).length > 0 || this.#testsOf(part, item).length > 0;
  }

  missingFeatures(part: Part, item: Item): string[] {
    const needs = [...new Set([...part.needs, ...(item.needs ?? [])])];
    const needsRpc =
      testFor(item, this.#progress) === undefined && !isGradedByHarm(this.rubric, this.#graded);
    return missingFeatures({ needs: needsRpc ? [...needs, 'rpc'] : needs }, this.#progress);
  }

  /** Runs the item's API checks or test cases, and then its plans, which may depend on those. */
  async runItem(context: StageContext, part: Part, item: Item, options: TestOptions): Promise<StageResult> {
    const plans = () => this.dueTest((test) => test.kind === 'plan' && isOfItem(test, part, item));
    const checks = this.#testsOf(part, item).filter(({ kind }) => kind !== 'plan');
    if (checks.length === 0) return this.runAll(context, plans, options);
    const result = await this.runAll(context, () => checks.shift(), options);
    // A plan that is listed now replaces test cases that could not test the node.
    const hasFailed = result.checks.some(({ outcome }) => outcome === 'failed');
    return hasFailed || plans() === undefined ? result : this.runAll(context, plans, options);
  }

  /** Runs the tests that `next` returns, up to the first that does not pass. */
  async runAll(
    context: StageContext,
    next: () => StageTest | undefined,
    options: TestOptions,
  ): Promise<StageResult> {
    const explaining = { isCoursework: true, attempts: jobAttemptsMax, shrinksFailure: true, ...options };
    const results: StageResult[] = [];
    for (let test = next(); test !== undefined; test = next()) {
      const { stage, outcome } = await runTest(this.testbed, context, test, explaining);
      this.#record(jobKey(test), outcome);
      results.push(stage);
      if (isUnmet(stage)) break;
    }
    const checks = results.flatMap((result) => result.checks);
    return { summary: '', evidence: undefined, ...results.at(-1), checks, untested: untestedOf(results) };
  }

  /** Returns the item's share of the list. */
  #testsOf(part: Part, item: Item): StageTest[] {
    const own = item.kind === 'rules' ? item.cases : apiChecksOf(item).map(({ name }) => name);
    const shareOf = (names: readonly string[]): string[] => names.filter((name) => own.includes(name));
    return this.tests().flatMap((test): StageTest | [] => {
      if (test.kind === 'plan') return isOfItem(test, part, item) ? test : [];
      if (test.kind !== item.kind) return [];
      const share =
        test.kind === 'rules'
          ? { ...test, cases: shareOf(test.cases) }
          : { ...test, checks: shareOf(test.checks) };
      return (share.kind === 'rules' ? share.cases : share.checks).length > 0 ? share : [];
    });
  }

  /** The shares of one test add up, like the attempts at a job. */
  #record(key: string, outcome: JobOutcome): void {
    const earlier = this.#progress.get(key)?.outcome;
    const all = earlier === undefined ? outcome : decisiveOutcome(earlier, outcome);
    this.#progress.set(key, { outcome: all, settled: true, attempts: 1, ms: 0, widening: 1 });
  }
}

function isOfItem(test: Extract<StageTest, { kind: 'plan' }>, part: Part, item: Item): boolean {
  return test.part === part.name && test.item === item.name;
}

function manifestOf({ program }: NodeSpec): Manifest {
  if (program.kind === 'project') return program.manifest;
  if (program.kind === 'course') return { name: '', course: program.folder };
  return { name: '', ...(program.kind === 'reference' && { reference: true }) };
}
