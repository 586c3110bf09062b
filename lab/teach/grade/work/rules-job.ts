/** Runs conformance test cases against a submission, and stores the stage's checks as the outcome of a grading job. */
import { join } from 'node:path';
import { caseViewerPage } from '../../../conformance/report/case-viewer.ts';
import { isUnmetCase, type TestResult } from '../../../conformance/runner/test-result.ts';
import type { ConformanceEvidence } from '../../../conformance/stages/evidence.ts';
import { harmlessRules } from '../../../stages/findings.ts';
import type { StageResult } from '../../../stages/result.ts';
import { requireFakePeers } from '../../../conformance/stages/run-cases.ts';
import { selectionStage } from '../../stages/selection-stage.ts';
import { casesNamed, selectionOf } from '../../stages/selection.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { replaceFile } from '../../../support/replace-file.ts';
import { notSimulable } from './graded-testbed.ts';
import { clockFields, type JobOutcome } from './job-outcome.ts';
import { casesFolder, notRun, storedCheck } from './stored-check.ts';
import type { RulesTask } from './task.ts';
import { SimulationError } from '../../../sim/simulator/simulation-error.ts';

interface RulesJob {
  readonly outcome: JobOutcome & { readonly verdict: 'examined' };
  readonly stage: StageResult<ConformanceEvidence>;
}

type RulesRequest = Pick<RulesTask, 'questions' | 'steps' | 'features'> & {
  /** Returns the flags of `verify` that repeat a test case. */
  readonly replayFlags?: (name: string, isSimulated: boolean) => string;
};

/** A starter that stops the simulator, for example with an endless loop, is judged by what it does in real time. */
export async function runRulesJob(
  testbed: SimTestbed,
  context: StageContext,
  request: RulesRequest,
): Promise<RulesJob> {
  try {
    return await runOn(testbed, context, request);
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    const reason = notSimulable(error);
    const { stage, outcome } = await runOn({ ...testbed, virtual: { reason, remedy: '' } }, context, request);
    return { stage, outcome: { ...outcome, whyRealTime: reason } };
  }
}

async function runOn(testbed: SimTestbed, context: StageContext, request: RulesRequest): Promise<RulesJob> {
  const { questions, steps, features, replayFlags } = request;
  const cases = casesNamed(questions);
  const selection = selectionOf({ cases, isCheckpoint: steps !== undefined });
  const options = { name: 'conformance', folder: casesFolder, features };
  const { cases: stage } = (await selectionStage(testbed)(context, selection, options)).evidence;
  if (stage === undefined) throw new TypeError(`there is no test case ${questions.join(', ')}`);
  const { results, simulated, obstacle } = stage.evidence.run;
  // Only simulated course code is not asked beforehand whether it can have fake peers.
  const isCourseCode = simulatorIn(testbed)?.replacesCluster === true;
  if (testbed.noFakePeers === undefined && !isCourseCode) requireFakePeers(stage.evidence.run);
  const views = await saveViews(results, context);
  // The checks are in the order of the test suite, which tests basic behaviour first. The first failure shown is
  // then the likely cause of the others.
  const checks = cases.map((testCase) => {
    const check = stage.checks.find(({ name }) => name === testCase.name);
    // The stage's own results also have the failure of a node that does not start.
    const result = (isCourseCode && check?.outcome === 'failed' ? stage.evidence.results : results).find(
      ({ name }) => name === testCase.name,
    );
    const stored =
      check && result ? storedCheck(result, testbed.node) : notRun(testCase, testbed.node, obstacle);
    const isUnmet = check?.outcome === 'failed' || check?.outcome === 'inconclusive';
    return isUnmet
      ? {
          ...stored,
          view: views.get(testCase.name),
          ...(replayFlags && { replayFlags: replayFlags(testCase.name, simulated.has(testCase.name)) }),
        }
      : stored;
  });
  const real = results.map(({ name }) => name).filter((name) => !simulated.has(name));
  const whyRealTime = real.length > 0 ? `the simulator cannot decide ${real.join(', ')}` : undefined;
  const harmless = harmlessRules(stage);
  return {
    stage,
    outcome: {
      verdict: 'examined',
      checks,
      features: [],
      ...(harmless.length > 0 && { harmlessRules: harmless }),
      ...clockFields(simulatorIn(testbed), true, whyRealTime),
    },
  };
}

/**
 * Writes a page for each test case that did not pass, because `rules.html` has only one for each finding, and a retry
 * replaces it. Test cases that one failed probe has blocked share a page.
 * @returns the paths by test case
 */
async function saveViews(
  results: readonly TestResult[],
  { out }: StageContext,
): Promise<Map<string, string>> {
  const paths = new Map<string, string>();
  const unmet = results
    .filter(isUnmetCase)
    .filter((result) => result.outcome !== 'advice' || result.isRequired === true);
  const groups = Map.groupBy(unmet, (result) =>
    result.outcome === 'inconclusive' && result.ms === 0 ? result.seen : result,
  );
  for (const [first, ...others] of groups.values()) {
    if (first === undefined) continue;
    const path = `${casesFolder}/views/${first.name}.html`;
    await replaceFile(join(out, path), caseViewerPage(first));
    for (const { testCase } of [first, ...others]) paths.set(testCase.name, path);
  }
  return paths;
}
