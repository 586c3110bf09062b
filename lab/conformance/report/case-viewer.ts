/** Shows the result of a test case in the step-by-step view. It also runs in a browser. */
import { describeRule } from '../../check/rules/rules.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Row } from '../../results/report/failure-screen.ts';
import { definitions } from '../../results/report/finding-html.ts';
import { viewerPage } from '../../results/report/viewer-page.ts';
import {
  folded,
  headlineOf,
  renderViewer,
  type ViewerNote,
  type ViewerContent,
  type ViewerLink,
} from '../../results/report/viewer.ts';
import { untranslated, type Text } from '../../explain/story/text.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { markup, nothing, type Markup } from '../../support/escape.ts';
import type { CheckName } from '../harness/outcome.ts';
import { realNode } from '../harness/settings.ts';
import { headlineOfCase, isDeviation, type CrashReport, type CaseResult } from '../fixture/case-result.ts';
import { exceptionUnlessQuoted } from './case-exception.ts';
import { caseCaptions, type CaseEnding } from './case-captions.ts';
import { renderTranscript } from './transcript-lines.ts';

const texts = {
  states: {
    en: 'n1 is the node under test, with only what its messages and its status last reported. Any others are fake peers, as they were when they last led.',
    zh: 'n1 是被测节点，只显示它的消息和状态最近一次报告的内容。其他节点由本工具扮演，显示的是它们最近一次担任领导者时的状态。',
  },
  rule: { en: 'What Raft does', zh: 'Raft 的做法' },
  test: { en: 'What the test case checks', zh: '测试用例检查什么' },
} as const;

/** Returns the view of one result as a self-contained page. */
export function caseViewerPage(result: CaseResult<CheckName>): string {
  const { outcome, testCase, output } = result;
  const verdict = labelOf(result) === 'passed' ? 'pass' : outcome === 'failed' ? 'fail' : 'undecided';
  const printed = output === undefined ? nothing : folded(`What ${realNode} printed`, output);
  return viewerPage({ headline: caseHeadline(result), verdict }, [
    caseViewer(result, { rows: [['test case', testCase.name]], output: printed }),
  ]);
}

interface CaseAdditions {
  readonly link?: ViewerLink | undefined;
  readonly heading?: Markup;
  readonly rows?: readonly Row[];
  /** The node's output, or a link to it. */
  readonly output?: Markup;
}

export function caseViewer(
  result: CaseResult<CheckName>,
  { link, heading = nothing, rows = [], output = nothing }: CaseAdditions,
): Markup {
  const { testCase, crash, evidence } = result;
  const view = { ...caseView(result), link };
  const exception = exceptionUnlessQuoted(result, caseHeadline(result).en, view.location);
  return renderViewer(testCase.name, view, {
    heading: markup`${heading}${definitions(view.recording === undefined ? exception : [])}${callList(crash)}`,
    below: [
      definitions(rows),
      folded('All messages as text', renderTranscript(evidence[0], Infinity).join('\n')),
      output,
    ],
  });
}

export function caseHeadline(result: CaseResult<CheckName>): Text {
  return headlineOf({ ...result, headline: untranslated(headlineOfCase(result)) });
}

function caseView(result: CaseResult<CheckName>): ViewerContent {
  const { recording, evidence } = result;
  return {
    captions: caseCaptions(evidence[0], endingOf(result), recording),
    recording,
    stateNote: recording === undefined ? texts.states : undefined,
    sides: sidesOf(result),
    location: locationOf(result),
    headline: untranslated(headlineOfCase(result)),
  };
}

/** A location without an excerpt would only repeat the position of the exception. */
function locationOf({ location }: CaseResult<CheckName>): SourceLocation | undefined {
  return location?.excerpt.length === 0 ? undefined : location;
}

function endingOf(result: CaseResult<CheckName>): CaseEnding | undefined {
  const atMs = result.ms;
  if (!isDeviation(result)) {
    if (result.outcome !== 'inconclusive') return undefined;
    const sentence = `The test case stops waiting for "${result.precondition}".`;
    return { mark: 'symptom', isMessage: false, atMs, sentence };
  }
  const { isCrash, isTimeout, seen } = result;
  const mark = result.outcome === 'failed' ? 'violation' : 'symptom';
  if (isCrash === true) return { mark, isMessage: false, atMs, sentence: 'n1 exits.', hasExited: true };
  const sentence = `The test case ends: ${seen.replace(/\.$/, '')}.`;
  return { mark, isMessage: isTimeout !== true, atMs, sentence };
}

function sidesOf({ testCase, provenRule: rule }: CaseResult<CheckName>): ViewerNote[] {
  const side = (heading: ViewerNote['heading'], text: string): ViewerNote => ({
    style: 'pass',
    heading,
    sentence: untranslated(text),
  });
  return [
    ...(rule === undefined ? [] : [side(texts.rule, describeRule(rule))]),
    ...(rule === testCase.rule ? [] : [side(texts.test, testCase.says)]),
  ];
}

/** Lists the file operations before a crash, and highlights those that were lost or went wrong. */
export function callList(crash: CrashReport | undefined, style = ''): Markup {
  const items = crash?.calls.map((call, at) => {
    const text = call
      .split(/`([^`]*)`/)
      .map((part, index) => (index % 2 === 0 ? part : markup`<code>${part}</code>`));
    return markup`<li${crash.faultyCalls.includes(at) ? markup` class="failed"` : ''}>${text}</li>`;
  });
  return items === undefined ? nothing : markup`<ul class="calls ${style}">${items}</ul>`;
}
