/** Explains a test case or a reproducer that did not pass, for the terminal. */
import { describeReports } from '../../check/rules/bug-reports.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import { linesWithoutException } from '../../results/report/crash-lines.ts';
import {
  numberedSteps,
  severityRow,
  type FailureScreen,
  type Row,
  type ScreenStep,
} from '../../results/report/failure-screen.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { CaseGroup } from '../fixture/findings.ts';
import type { NodeNotTestable } from '../fixture/node-not-testable.ts';
import { headlineOfCase, isDeviation, type CaseResult } from '../fixture/case-result.ts';
import { withCaseOutput } from './case-output.ts';
import { provenRuleRows, reportsOf, ruleRows } from './describe-failure.ts';
import { transcriptSteps } from './transcript-lines.ts';

export interface CaseLinks {
  readonly replay?: string | undefined;
  /** The file to which `saveOutput` wrote the node's output. */
  readonly outputPath?: string | undefined;
}

/** @param actions those of a reproducer that names no test case */
export function caseScreen(
  result: CaseResult<CheckName>,
  { replay, outputPath }: CaseLinks = {},
  actions?: readonly string[],
): FailureScreen {
  const foundBy: Row[] =
    actions === undefined ? [['found by', `the test case ${result.name}`, 'detail']] : [];
  const screen: FailureScreen = {
    ...(result.outcome !== 'failed' && { verdict: 'undecided' }),
    headline: headlineOfCase(result),
    steps: stepsOf(result, actions),
    facts: [...(isDeviation(result) ? ruleRows(result) : provenRuleRows(result.provenRule)), ...foundBy],
    replay,
    links: [],
  };
  return withCaseOutput(screen, result, outputPath);
}

/**
 * Returns the steps that lead to a failure. For a crash point they are the node's file operations, for a
 * reproducer its actions and the key messages, and for any other test case the messages.
 */
function stepsOf(
  { crash, evidence: [cited] }: CaseResult<CheckName>,
  actions?: readonly string[],
): ScreenStep[] {
  if (crash !== undefined)
    return numberedSteps(crash.calls).map((step, at) => ({ ...step, isKey: crash.faultyCalls.includes(at) }));
  const messages = transcriptSteps(cited);
  if (actions === undefined) return [...messages];
  return [...numberedSteps(actions), ...messages.filter(({ isKey }) => isKey === true)];
}

const namesShown = 2;

/** Adds the severity, the other test cases of the finding, and similar bugs to the screen of its clearest test case. */
export function findingScreen({ clearest, others, ...impact }: CaseGroup, links: CaseLinks): FailureScreen {
  const { testCase, rule, provenRule, isCrash, location } = clearest;
  const screen = caseScreen(clearest, links);
  const notes: Row[] = [];
  if (others.length > 0) {
    const alike =
      isCrash === true ? 'with a crash' : provenRule === rule ? 'under this rule' : 'in a similar way';
    const names = others.slice(0, namesShown).map(({ name }) => name);
    const more = others.length > namesShown ? ` and ${others.length - namesShown} more` : '';
    const where = location === undefined ? '' : 'at this line or ';
    notes.push(['also', `${others.length} more failed ${where}${alike}: ${names.join(', ')}${more}`]);
  }
  const reports = provenRule === undefined ? [] : reportsOf(testCase, provenRule);
  if (reports.length > 0) notes.push(['similar', describeReports(reports), 'detail']);
  return { ...screen, facts: [...(screen.facts ?? []), severityRow(impact)], notes };
}

/** In a checkpoint, what the node does not do yet is unfinished work. */
export function unfinishedScreen(result: CaseResult, links: CaseLinks): FailureScreen {
  const screen = { ...caseScreen(result, links), verdict: 'unfinished' } as const;
  if (isDeviation(result) || result.outcome !== 'inconclusive')
    return {
      ...screen,
      location: result.location,
      notes: [['note', 'This is no safety violation, but the step requires it.']],
    };
  const busy: Row = ['note', 'The machine was busy. If you have implemented this, try again.'];
  return { ...screen, notes: result.cause === 'overload' ? [busy] : [] };
}

/** Explains why no test case can run against the node. */
export function notTestableScreen(error: NodeNotTestable, outputPath?: string): FailureScreen {
  const { reason, cause, evidence } = error;
  const screen: FailureScreen = {
    verdict: 'undecided',
    headline: `The node cannot be tested: ${reason}`,
    steps: transcriptSteps(evidence),
    facts: provenRuleRows(error.provenRule),
    ...(cause instanceof NodeStartError && { output: linesWithoutException(cause.output) }),
    links: [],
  };
  return withCaseOutput(screen, error, outputPath);
}
