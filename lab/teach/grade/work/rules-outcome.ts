/** Converts the results of conformance test cases into an outcome, with a check for each. */
import type { TestCase } from '../../../conformance/harness/test-case.ts';
import type { ConformanceEvidence } from '../../../conformance/stages/evidence.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { findingsIn, harmlessRules } from '../../../stages/findings.ts';
import type { StageResult } from '../../../stages/result.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import { clockFields, type JobOutcome } from './job-outcome.ts';
import { notRun, storedCheck } from './stored-check.ts';

export function rulesOutcome(
  stage: StageResult<ConformanceEvidence>,
  testbed: SimTestbed,
  cases: readonly TestCase[],
): JobOutcome {
  const { results, simulated, obstacle } = stage.evidence.run;
  const isCourseCode = simulatorIn(testbed)?.replacesCluster === true;
  // The checks are in the order of the test suite, which tests basic behaviour first. The first failure shown is
  // then the likely cause of the others.
  const checks = cases.flatMap((testCase) => {
    const check = stage.checks.find(({ name }) => name === testCase.name);
    // The stage's own results also have the failure of a node that does not start.
    const result = (isCourseCode && check?.outcome === 'failed' ? stage.evidence.results : results).find(
      ({ name }) => name === testCase.name,
    );
    if (check && result) return storedCheck(result, testbed.node);
    // Without an obstacle, `verify` has stopped at a failure.
    return obstacle === undefined ? [] : notRun(testCase, testbed.node, obstacle);
  });
  const real = results.map(({ name }) => name).filter((name) => !simulated.has(name));
  const whyRealTime = real.length > 0 ? `the simulator cannot decide ${real.join(', ')}` : undefined;
  const harmless = harmlessRules(findingsIn(stage));
  return {
    verdict: 'examined',
    checks,
    features: [],
    ...(harmless.length > 0 && { harmlessRules: harmless }),
    ...clockFields(simulatorIn(testbed), true, whyRealTime),
  };
}
