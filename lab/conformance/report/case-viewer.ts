/** Shows the result of a test case in the step-by-step view. It also runs in a browser. */
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Row } from '../../results/report/failure-screen.ts';
import { definitions } from '../../results/report/finding-html.ts';
import { viewerPage } from '../../results/report/viewer-page.ts';
import { renderViewer, type Side, type View, type ViewerLink } from '../../results/report/viewer.ts';
import { untranslated } from '../../results/story/text.ts';
import { markup, nothing, type Markup } from '../../support/escape.ts';
import { realNode } from '../harness/settings.ts';
import { isDeviation, type CrashReport, type TestResult } from '../runner/test-result.ts';
import { exceptionUnlessQuoted } from './case-exception.ts';
import { caseSteps, type Ending } from './case-steps.ts';
import { failureHeadline, ruleRow, stuckHeadline } from './describe-failure.ts';
import { renderTranscript } from './transcript-lines.ts';

const texts = {
  states: {
    en: 'n1 is the node under test, as its messages last showed it; ? is unknown. The lab plays the other nodes.',
    zh: 'n1 是被测节点，图中是它的消息最近一次显示的状态；? 表示未知。其他节点由本工具扮演。',
  },
  rule: { en: 'What Raft does', zh: 'Raft 的做法' },
  test: { en: 'What the test case checks', zh: '测试用例检查什么' },
} as const;

/** Returns the view of one result as a self-contained page. */
export function caseViewerPage(result: TestResult, link?: ViewerLink): string {
  const { outcome, testCase, output } = result;
  const verdict = outcome === 'passed' ? 'pass' : result.outcome === 'failed' ? 'fail' : 'undecided';
  const printed = output === undefined ? nothing : folded(`What ${realNode} printed`, output);
  return viewerPage({ headline: untranslated(caseHeadline(result)), verdict }, [
    caseViewer(result, { link, rows: [['test case', testCase.name]], output: printed }),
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
  result: TestResult,
  { link, heading = nothing, rows = [], output = nothing }: CaseAdditions,
): Markup {
  const { testCase, crash, transcript } = result;
  const messages = renderTranscript(transcript, Infinity);
  return renderViewer(
    testCase.name,
    { ...caseView(result), link },
    {
      above: [
        heading,
        definitions(exceptionUnlessQuoted(result, caseHeadline(result), locationOf(result))),
        callList(crash),
      ],
      below: [
        definitions(rows),
        messages.length === 0 ? nothing : folded('All messages as text', messages.join('\n')),
        output,
      ],
    },
  );
}

export function caseHeadline(result: TestResult): string {
  switch (result.outcome) {
    case 'passed':
      return `The test case ${result.testCase.name} passed`;
    case 'skipped':
      return `The test case was skipped: ${result.skipped.reason}`;
    case 'inconclusive':
      return stuckHeadline(result);
    case 'failed':
    case 'advice':
      return failureHeadline(result);
  }
}

function caseView(result: TestResult): View {
  const steps = caseSteps(result.transcript, endingOf(result));
  const marked = steps.findIndex(({ mark }) => mark !== undefined);
  return {
    steps,
    opensAt: marked < 0 ? undefined : marked,
    key: undefined,
    marked: [],
    stateNote: texts.states,
    sides: sidesOf(result),
    location: locationOf(result),
    headline: caseHeadline(result),
  };
}

/** A location without an excerpt would only repeat the position of the exception. */
function locationOf(result: TestResult): SourceLocation | undefined {
  const location = 'location' in result ? result.location : undefined;
  return location?.excerpt.length === 0 ? undefined : location;
}

function endingOf(result: TestResult): Ending | undefined {
  const atMs = result.ms;
  if (result.outcome === 'inconclusive') {
    const sentence = `The test case stops waiting for "${result.precondition}".`;
    return { mark: 'symptom', isMessage: false, atMs, title: 'the test case gives up', sentence };
  }
  if (!isDeviation(result)) return undefined;
  const { isCrash, isTimeout, seen } = result;
  const mark = result.outcome === 'failed' ? 'violation' : 'symptom';
  if (isCrash === true)
    return { mark, isMessage: false, atMs, title: 'n1 exits', sentence: 'n1 exits.', hasExited: true };
  const sentence = `The test case ends: ${seen.replace(/\.$/, '')}.`;
  return { mark, isMessage: isTimeout !== true, atMs, title: 'the test case ends', sentence };
}

function sidesOf(result: TestResult): Side[] {
  const side = (heading: Side['heading'], text: string): Side => ({
    style: 'pass',
    heading,
    sentence: untranslated(text),
  });
  const { says, source, rule } = result.testCase;
  if (!isDeviation(result)) return [side(texts.test, `${says.replace(/\.$/, '')} (${source}).`)];
  const [label, text] = ruleRow(result);
  // A test case can end with the violation of another rule than its own.
  const isOtherRule = label === 'rule' && result.rule !== rule;
  return [
    side(label === 'rule' ? texts.rule : texts.test, text),
    ...(isOtherRule ? [side(texts.test, says)] : []),
  ];
}

function folded(summary: string, text: string): Markup {
  return markup`<details><summary>${summary}</summary><pre tabindex="0">${text}</pre></details>`;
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
