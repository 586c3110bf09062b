/** Asks a submission the rules of Raft, each of which is a check like the doctor's. */
import type { RuleAnswer } from '../../rules/ask-question.ts';
import { NodeNotAskable } from '../../rules/learn-from.ts';
import { askNode } from '../../rules/ask-node.ts';
import { questions } from '../../rules/questions/questions.ts';
import type { Question } from '../../rules/question.ts';
import { renderConversation, renderNotAskable } from '../../rules/render-answers.ts';
import { ruleInWords } from '../../verdict/rules/raft-rules.ts';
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
    for await (const answer of askNode(node, { questions: chosen, signal, readyTimeoutMs }))
      checks.push(resultOf(answer));
  } catch (error) {
    if (!(error instanceof NodeNotAskable)) throw error;
    const text = renderNotAskable(error);
    const left = chosen.filter(({ name }) => !checks.some(({ check }) => check === name));
    checks.push(...left.map((question) => notTried(question, 'earlier-failure', text)));
  }
  // In the order of the questions: a cause comes before its consequences.
  const place = ({ check }: CheckResult): number => chosen.findIndex(({ name }) => name === check);
  checks.sort((one, other) => place(one) - place(other));
  return signal.aborted ? undefined : { verdict: 'examined', checks, features: [] };
}

function resultOf(answer: RuleAnswer): CheckResult {
  const { question, outcome } = answer;
  switch (outcome) {
    case 'kept':
      return { ...aboutOf(question), outcome: 'pass', text: '' };
    case 'broken': {
      // It harms nobody in a cluster of nodes like this one, or another item has the points for it.
      if (question.isAdvice === true || answer.isAside)
        return { ...aboutOf(question), outcome: 'pass', text: answer.seen };
      const { rule, expected, seen, conversation } = answer;
      const lines = [
        ruleInWords(rule),
        `expected  ${expected}`,
        `seen      ${seen}`,
        ...renderConversation(conversation),
      ];
      return { ...aboutOf(question), section: rule, outcome: 'fail', seen, text: lines.join('\n') };
    }
    case 'not-set-up':
      return notTried(
        question,
        // A busy machine costs nobody points.
        answer.wasBusy ? 'lab' : 'earlier-failure',
        `The situation did not come about: ${answer.step}; ${answer.seen}`,
      );
    case 'not-asked':
      return notTried(question, 'feature', `Not asked: ${answer.why}`);
  }
}

function notTried(question: Question, cause: string, text: string): CheckResult {
  return { ...aboutOf(question), outcome: 'not-tried', cause, text };
}

function aboutOf({ name, rule, says }: Question): Pick<CheckResult, 'check' | 'section' | 'says'> {
  return { check: name, section: rule, says };
}
