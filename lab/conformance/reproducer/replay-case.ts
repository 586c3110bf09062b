/** Looks up the handwritten test case that a reproducer names. */
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { usage } from '../../support/lab-error.ts';
import { questions } from '../cases/all-cases.ts';
import type { TestCase } from '../harness/test-case.ts';
import type { FailedResult, TestResult } from '../runner/test-result.ts';

export function caseNamed(name: string): TestCase {
  const found = questions.find((testCase) => testCase.name === name);
  if (found === undefined)
    throw usage(`this version of the lab has no test case "${name}". Upgrade the lab.`);
  return found;
}

const timesToBeSure = 4;

/**
 * A question that the node fails, if possible each time. Those about the rule of the run come first. The others
 * follow, since a run often shows only a consequence: a log is lost after a restart, because it was never flushed.
 */
export async function findFailingCase(
  rule: RaftRuleName | undefined,
  ask: (questions: readonly TestCase[]) => AsyncIterable<TestResult>,
  signal: AbortSignal,
): Promise<FailedResult | undefined> {
  async function* failuresIn(some: readonly TestCase[]): AsyncGenerator<FailedResult> {
    if (some.length === 0 || signal.aborted) return;
    for await (const answer of ask(some))
      if (answer.outcome === 'failed' && answer.testCase.isAdvice !== true) yield answer;
  }
  const duties = questions.filter(({ isAdvice }) => isAdvice !== true);
  let unsure: FailedResult | undefined;
  for (const isAboutRule of [true, false])
    for await (const failed of failuresIn(duties.filter((one) => (one.rule === rule) === isAboutRule))) {
      unsure ??= failed;
      const again: FailedResult[] = [];
      for await (const answer of failuresIn(Array.from({ length: timesToBeSure }, () => failed.testCase)))
        again.push(answer);
      if (again.length === timesToBeSure) return failed;
    }
  return unsure;
}
