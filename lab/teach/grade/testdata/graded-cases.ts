import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import type { StageContext } from '../../../stages/stage.ts';
import type { RulesTest } from '../rubric-tests/rubric-test.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import { gradeCases } from '../work/run-task.ts';

/** Runs test cases as a worker of the grader does, and returns what it would record. */
export async function gradedCases(
  testbed: SimTestbed,
  context: StageContext,
  test: Omit<RulesTest, 'kind'>,
): Promise<JobCheck[]> {
  const outcome = await gradeCases(testbed, context, { kind: 'rules', ...test }, (name) => `--only ${name}`);
  return outcome.verdict === 'examined' ? outcome.checks : [];
}
