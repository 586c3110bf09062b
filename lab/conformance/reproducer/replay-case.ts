/** A rule of Raft, asked as `raft-lab rules` does it: a failed question is a small test already. */
import { usage } from '../../support/lab-error.ts';
import type { FailedCase } from '../runner/suite-result.ts';
import { testNode } from '../runner/test-node.ts';
import type { CaseReport } from '../runner/run-case.ts';
import type { LoneNode } from '../runner/lone-nodes.ts';
import type { TestCase } from '../harness/test-case.ts';
import { questions } from '../cases/all-cases.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { skippedPlay, type Play } from '../steps/runner.ts';

export function caseNamed(name: string): TestCase {
  const found = questions.find((question) => question.name === name);
  if (found === undefined) throw usage(`this lab has no question "${name}". Use a newer lab.`);
  return found;
}

/** @throws LabError `usage` if the node has no feature for the question */
export async function replayCase(name: string, node: LoneNode, signal?: AbortSignal): Promise<Play> {
  const asking = testNode(node, { questions: [caseNamed(name)], ...(signal && { signal }) });
  for await (const answer of asking) {
    const { ms, conversation } = answer;
    switch (answer.outcome) {
      case 'kept':
        return { ms, conversation, outcome: 'kept', examined: answer.examined };
      case 'broken': {
        const { rule: mistake, seen } = answer;
        return { ms, conversation, outcome: 'broken', mistake, seen, steps: 1, isProved: true };
      }
      case 'not-set-up':
        return { ms, conversation, outcome: 'undecided', why: `${answer.step}; ${answer.seen}` };
      case 'not-asked':
        if (answer.skipCause !== 'node') return { ms, conversation, ...skippedPlay(answer.skipped) };
        throw usage(`the question "${name}" does not concern this node: ${answer.why}.`);
    }
  }
  return { ms: 0, conversation: [], outcome: 'undecided', why: 'it was broken off' };
}

const timesToBeSure = 4;

/**
 * A question that the node fails, if possible each time. Those about the rule of the run come first. The others
 * follow, since a run often shows only a consequence: a log is lost after a restart, because it was never flushed.
 */
export async function findFailingCase(
  rule: RaftRuleName | undefined,
  ask: (questions: readonly TestCase[]) => AsyncIterable<CaseReport>,
  signal: AbortSignal,
): Promise<FailedCase | undefined> {
  async function* failuresIn(some: readonly TestCase[]): AsyncGenerator<FailedCase> {
    if (some.length === 0 || signal.aborted) return;
    for await (const answer of ask(some))
      if (answer.outcome === 'broken' && answer.question.isAdvice !== true) yield answer;
  }
  const duties = questions.filter(({ isAdvice }) => isAdvice !== true);
  let unsure: FailedCase | undefined;
  for (const isAboutRule of [true, false])
    for await (const failed of failuresIn(duties.filter((one) => (one.rule === rule) === isAboutRule))) {
      unsure ??= failed;
      const again: FailedCase[] = [];
      for await (const answer of failuresIn(Array.from({ length: timesToBeSure }, () => failed.question)))
        again.push(answer);
      if (again.length === timesToBeSure) return failed;
    }
  return unsure;
}
