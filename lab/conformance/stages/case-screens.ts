/** Explains test cases that are no pass, although the node violated no rule. */
import { mostInformative, outputBeside, withCaseOutput } from '../report/case-output.ts';
import { foundBy, provenRuleRows, ruleRows } from '../report/describe-failure.ts';
import { evidenceOf } from '../report/failure-evidence.ts';
import { notTestableScreen, type SuiteOutcome } from '../report/suite-failure.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import {
  failureHeadline,
  isDeviation,
  isUnmetCase,
  stuckHeadline,
  type UnmetResult,
} from '../runner/test-result.ts';
import { untestedRow, type FailureScreen } from '../../results/report/failure-screen.ts';
import { countOf } from '../../support/count-of.ts';
import { failedToStart } from './case-checks.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';

/** The name under which the output of a node that could not be tested is saved. */
export const startOutput = 'start';

/** @param outputPath where the node's output is saved */
export function explainNotTestable(
  node: TestedNode,
  error: NodeNotTestable,
  outputPath: string | undefined,
): FailureScreen {
  const screen = notTestableScreen(error, outputPath);
  return failedToStart(node, error)
    ? { ...screen, verdict: 'fail', headline: `starts: ${error.exit ?? error.reason}` }
    : screen;
}

export function notTestableCases(
  node: TestedNode,
  error: NodeNotTestable,
  { command, report, replays }: SuiteOutcome,
): FailureScreen {
  return {
    ...explainNotTestable(node, error, outputBeside(report, startOutput)),
    replay: replays?.get(startOutput) ?? `${command} --stage conformance`,
    report,
  };
}

export function inconclusiveCases({ results, command, report }: SuiteOutcome): FailureScreen | undefined {
  const open = results.filter((result) => result.outcome === 'inconclusive');
  const first = mostInformative(open) ?? open[0];
  if (first === undefined) return undefined;
  const screen: FailureScreen = {
    verdict: 'undecided',
    headline: `Nothing failed, but ${countOf(open.length, 'test case')} proved nothing.`,
    facts: [untestedRow('inconclusive', open)],
    replay: `${command} --only ${first.name}`,
    report,
    links: [],
  };
  return withCaseOutput(screen, first, outputBeside(report, first.name));
}

/** In a checkpoint, what the node does not do yet is unfinished work. */
export function unfinishedCase({ results, report, replays }: SuiteOutcome): FailureScreen | undefined {
  const first = results.find(isUnmetCase);
  if (first === undefined) return undefined;
  const { name } = first;
  return withCaseOutput(
    { ...unmetScreen(first, report), replay: replays?.get(name) },
    first,
    outputBeside(report, name),
  );
}

function unmetScreen(result: UnmetResult, report: string | undefined): FailureScreen {
  const facts = [
    ...(isDeviation(result) ? ruleRows(result) : provenRuleRows(result.provenRule)),
    foundBy(result.testCase),
  ];
  const screen = {
    verdict: 'unfinished',
    ...evidenceOf(result),
    facts,
    report,
    links: [],
  } as const;
  if (isDeviation(result))
    return {
      ...screen,
      headline: failureHeadline(result),
      location: result.location,
      notes: [['note', 'This is no safety violation, but the step requires it.']],
    };
  return {
    ...screen,
    headline: stuckHeadline(result),
    notes:
      result.cause === 'overload'
        ? [['note', 'The machine was busy. If you have implemented this, try again.']]
        : [],
  };
}
