/** Describes the results of test cases for the reports. Their evidence is the transcript. */
import type { Evidence } from '../../check/evidence.ts';
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { describeLocation } from '../../explain/story/source-story.ts';
import type { ViewerLink } from '../../results/report/viewer.ts';
import type { RanChecks } from '../../stages/checks/conclude-checks.ts';
import type { CheckView, ReportedCheck, ReportFormat } from '../../stages/checks/reported-check.ts';
import type { Finding } from '../../stages/result.ts';
import { markup, nothing } from '../../support/escape.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';
import { caseKind, newFindings } from '../fixture/expected-results.ts';
import type { CaseGroup } from '../fixture/findings.ts';
import { isDeviation, isUnmetCase, type CaseFailure, type CaseResult } from '../fixture/case-result.ts';
import { outputLink } from './case-output.ts';
import { caseScreen, findingScreen, type CaseLinks } from './case-screen.ts';
import { callList, caseHeadline, caseViewer } from './case-viewer.ts';
import { titleOf } from './describe-failure.ts';
import { sectionOf } from './sections.ts';
import { renderTranscript } from './transcript-lines.ts';

export const caseFormat: ReportFormat = {
  file: 'rules',
  title: 'Raft conformance tests',
  fixture: 'one real node with simulated peers',
  untested: 'several real nodes together, or concurrent clients',
};

/** Returns the page that explains what a test case is about. */
export type LessonOf = (result: CaseResult) => ViewerLink | undefined;

interface CaseReportOptions {
  readonly expected?: ExpectedFailures | undefined;
  readonly linksOf?: (result: CaseResult) => CaseLinks;
  readonly lessonOf?: LessonOf | undefined;
}

export function ranCases(
  results: readonly CaseResult[],
  { expected, linksOf = () => ({}), lessonOf }: CaseReportOptions = {},
): RanChecks<CaseResult> & { readonly findings: readonly Finding[] } {
  const unmet = results.filter(isUnmetCase).filter(hasEvidence);
  // The test cases behind a failed probe all have its transcript.
  const isShown = (result: CaseResult): boolean =>
    result.outcome === 'failed' ||
    unmet.find((each) => transcriptOf(each) === transcriptOf(result)) === result;
  return {
    kind: caseKind,
    results,
    describe: (result) => ({
      ...reportedCase(result, linksOf(result)),
      view: isShown(result) ? viewOf(result, lessonOf?.(result)) : undefined,
    }),
    findings: newFindings(results, expected).map((group) => findingOf(group, linksOf(group.clearest))),
  };
}

export function reportedCase(result: CaseResult<CheckName>, links: CaseLinks = {}): ReportedCheck {
  const { testCase, crash } = result;
  return {
    ...result,
    ...(result.outcome === 'failed' && { evidence: [evidenceInWords(result)] }),
    says: testCase.says,
    source: testCase.source,
    section: sectionOf(testCase),
    screen: isUnmetCase(result) ? caseScreen(result, links) : undefined,
    listed: callList(crash, 'soft'),
    fields: fieldsOf(result),
  };
}

/** For the reports that have only text. */
function evidenceInWords(result: CaseFailure<CheckName>): Evidence {
  const { expected, seen, location, crash, evidence } = result;
  const details = [
    ...(location === undefined ? [] : [`shows at ${describeLocation(location)}: ${location.action}`]),
    ...(crash?.calls ?? []),
    ...renderTranscript(evidence[0]),
  ];
  return { ...evidence[0], summary: `${titleOf(result)} Expected ${expected}; ${seen}`, details };
}

/** Returns the fields that only a test case has in `rules.json`. */
function fieldsOf(result: CaseResult<CheckName>): object {
  const { testCase, ms, location, crash } = result;
  const [{ transcript, events }] = result.evidence;
  return {
    rule: isDeviation(result) ? result.rule : testCase.rule,
    reports: testCase.reports ?? [],
    ...(isDeviation(result) && { expected: result.expected }),
    ...('seen' in result && { seen: result.seen, location }),
    ms,
    transcript: transcript.map(({ nodes: _, ...entry }, at) => ({
      ...entry,
      ...(events.includes(at) && { isKey: true }),
    })),
    ...(crash && { crash: { point: crash.point, calls: crash.calls } }),
  };
}

function transcriptOf({ evidence: [{ transcript }] }: CaseResult): readonly TranscriptEntry[] {
  return transcript;
}

function hasEvidence(result: CaseResult): boolean {
  return transcriptOf(result).length > 0 || result.recording !== undefined;
}

function viewOf(result: CaseResult, link: ViewerLink | undefined): CheckView {
  const file = outputLink(result.name);
  const output =
    result.output === undefined ? nothing : markup`<p>The node's output: <a href="${file}">${file}</a></p>`;
  return {
    headline: caseHeadline(result).en,
    render: (heading, rows) => caseViewer(result, { link, rows, heading, output }),
  };
}

function findingOf(group: CaseGroup, links: CaseLinks): Finding {
  const { clearest, others, symptom, conditions = [], severity, consequence } = group;
  const { testCase, rule, provenRule, location } = clearest;
  return {
    name: testCase.name,
    cases: [clearest, ...others].map((failure) => failure.name),
    symptom,
    provenRule,
    conditions,
    // A bug that needs a particular number of voters cannot show in a simulated run.
    harmlessRule: severity === 'harmless' && testCase.cluster?.voters === undefined ? rule : undefined,
    severity,
    consequence,
    location,
    screen: findingScreen(group, links),
  };
}
