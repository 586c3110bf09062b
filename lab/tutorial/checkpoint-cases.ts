/** Runs the test cases of a checkpoint in parallel, and reports them as if they had run in turn. */
import { join } from 'node:path';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { outputFile, withCaseOutput } from '../conformance/report/case-output.ts';
import { failureHeadline, stuckHeadline } from '../conformance/report/describe-failure.ts';
import { evidenceOf } from '../conformance/report/failure-evidence.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import { concludeCases, type ConformanceEvidence } from '../stages/conformance-stage.ts';
import { outcomeOf, type CheckResult, type StageResult } from '../stages/result.ts';
import { runCases } from '../stages/run-cases.ts';
import type { StageContext } from '../stages/stage.ts';
import { stepLinks } from './step-links.ts';

type Unmet = Extract<TestResult, { readonly outcome: 'failed' | 'inconclusive' }>;

function isUnmet(result: TestResult | undefined): result is Unmet {
  return result?.outcome === 'failed' || result?.outcome === 'inconclusive';
}

export async function checkpointCases(
  node: BuiltNode,
  context: StageContext,
  all: readonly TestCase[],
): Promise<StageResult<ConformanceEvidence>> {
  const results: (TestResult | undefined)[] = all.map(() => undefined);
  const firstOpen = (): TestResult | undefined =>
    results.find((result) => result === undefined || isUnmet(result));
  const decided = new AbortController();
  const signal = AbortSignal.any([context.signal, decided.signal]);
  const run = await runCases(node, { ...context, signal, stopsAtFailure: false }, all, (result) => {
    results[all.findIndex(({ name }) => name === result.testCase.name)] = result;
    if (isUnmet(firstOpen())) decided.abort();
  });
  const first = firstOpen();
  const cases = first === undefined ? all : all.slice(0, results.indexOf(first) + 1);
  const folder = join(context.out, 'conformance');
  const stage = await concludeCases(
    node,
    context,
    { cases, folder, linkOf: await stepLinks(folder, run.results) },
    run,
  );
  // The remark that --thorough tries more crash points does not apply to a checkpoint.
  const checks = stage.checks.filter(({ name }) => name !== 'crash-points');
  if (!isUnmet(first) || outcomeOf(stage) === 'failed') return { ...stage, checks };
  const { name } = first.testCase;
  const screen = unmetScreen(first, stage.evidence.report ?? folder);
  const explained = { ...stage, checks, screen: withCaseOutput(screen, first, outputFile(folder, name)) };
  if (first.outcome === 'inconclusive') return explained;
  const open: CheckResult = { name, outcome: 'inconclusive', cause: 'node', reason: screen.headline };
  return {
    ...explained,
    checks: checks.map((check) => (check.name === name ? open : check)),
  };
}

/** Explains a test case that did not hold, although the node violated no rule. */
function unmetScreen(result: Unmet, report: string): FailureScreen {
  const { name, says, source } = result.testCase;
  const facts: Row[] = [['test', `${name}: ${says.replace(/\.$/, '')} (${source}).`]];
  const screen = {
    verdict: 'unfinished',
    ...evidenceOf(result),
    facts,
    report,
    links: [],
  } as const;
  if (result.outcome === 'failed')
    return {
      ...screen,
      headline: failureHeadline(result),
      location: result.location,
      notes: [['note', 'This is no safety violation, but the step requires it.']],
    };
  return {
    ...screen,
    headline: stuckHeadline(result),
    notes: result.wasOverloaded
      ? [['note', 'The machine was busy. If you have implemented this, try again.']]
      : [],
  };
}
