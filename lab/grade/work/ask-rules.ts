/** Asks a submission the rules of Raft, each of which is a check like the doctor's. */
import { describeSkip } from '../../support/check-outcome.ts';
import type { CaseResult, CaseReport } from '../../conformance/runner/run-case.ts';
import { NodeNotTestable } from '../../conformance/runner/learn-from.ts';
import { testNode } from '../../conformance/runner/test-node.ts';
import { questions } from '../../conformance/cases/all-cases.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { renderConversation, renderNotTestable } from '../../conformance/report/render-results.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import type { Widening } from './calibration.ts';
import type { CheckResult, JobOutcome } from './job.ts';
import { gradedClusterOptions, type NodeUnderTest } from './node-under-test.ts';

/**
 * Resolves with undefined when it was told to stop.
 * @param names of questions
 */
export async function askRules(
  node: NodeUnderTest,
  names: readonly string[],
  widening: Pick<Widening, 'factor'>,
  signal: AbortSignal,
): Promise<JobOutcome | undefined> {
  const chosen = questions.filter(({ name }) => names.includes(name));
  const { readyTimeoutMs } = gradedClusterOptions(widening);
  const checks: CheckResult[] = [];
  try {
    for await (const answer of testNode(node, { questions: chosen, signal, readyTimeoutMs }))
      checks.push(resultOf(answer));
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    const text = renderNotTestable(error);
    const left = chosen.filter(({ name }) => !checks.some(({ check }) => check === name));
    checks.push(...left.map((question) => notTried(question, causeOf(error), text)));
  }
  // In the order of the questions: a cause comes before its consequences.
  const place = ({ check }: CheckResult): number => chosen.findIndex(({ name }) => name === check);
  checks.sort((one, other) => place(one) - place(other));
  return signal.aborted ? undefined : { verdict: 'examined', checks, features: [] };
}

function resultOf(answer: CaseReport): CheckResult {
  const { question, outcome } = answer;
  switch (outcome) {
    case 'kept':
    case 'not-asked':
      return withoutViolation(question, answer);
    case 'broken': {
      const { rule, expected, seen, conversation, ownResult } = answer;
      // The violation is of another rule, for which another item has the points.
      if (ownResult !== undefined) return withoutViolation(question, ownResult, seen);
      // A second scenario found no harm in a cluster of nodes like this one.
      if (question.isAdvice === true)
        return { ...aboutOf(question), outcome: 'pass', text: seen, examined: { hints: 1 } };
      const lines = [
        describeRule(rule),
        `expected  ${expected}`,
        `seen      ${seen}`,
        ...renderConversation(conversation),
      ];
      return { ...aboutOf(question), section: rule, outcome: 'fail', seen, text: lines.join('\n') };
    }
    case 'not-set-up':
      return notTried(
        question,
        causeOf(answer),
        `The situation did not come about: ${answer.step}; ${answer.seen}`,
      );
  }
}

function withoutViolation(question: TestCase, result: CaseResult, text = ''): CheckResult {
  if (result.outcome === 'kept')
    return { ...aboutOf(question), outcome: 'pass', text, examined: result.examined };
  const { skipped, skipCause } = result;
  if (skipCause === 'node') return notTried(question, 'feature', `Not asked: ${skipped.reason}`);
  const lacks = skipCause === 'disk-faults' ? { lacks: skipCause } : {};
  return { ...notTried(question, skipCause, describeSkip(skipped)), skipped: { ...skipped, ...lacks } };
}

/** A busy machine costs nobody points. */
function causeOf({ wasBusy }: { readonly wasBusy: boolean }): string {
  return wasBusy ? 'lab' : 'earlier-failure';
}

function notTried(question: TestCase, cause: string, text: string): CheckResult {
  return { ...aboutOf(question), outcome: 'not-tried', cause, text };
}

function aboutOf({ name, rule, says }: TestCase): Pick<CheckResult, 'check' | 'section' | 'says'> {
  return { check: name, section: rule, says };
}
