/** Describes the results of test cases for the reports. Their evidence is the transcript. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { describeLocation } from '../../explain/story/source-story.ts';
import type { ViewerLink } from '../../results/report/viewer.ts';
import type { RanChecks } from '../../stages/checks/conclude-checks.ts';
import type { CheckView, ReportedCheck, ReportFormat } from '../../stages/checks/reported-check.ts';
import type { Finding } from '../../stages/result.ts';
import { casesFormat } from '../../stages/stage-junit.ts';
import { markup, nothing } from '../../support/escape.ts';
import type { CheckName } from '../harness/outcome.ts';
import { caseKind, newFindings } from '../fixture/expected-results.ts';
import type { CaseGroup } from '../fixture/findings.ts';
import {
  asCheck,
  failureHeadline,
  isDeviation,
  isUnmetCase,
  type CaseFailure,
  type CaseResult,
} from '../fixture/case-result.ts';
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
  junit: casesFormat,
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
    unmet.find(({ transcript }) => transcript === result.transcript) === result;
  return {
    kind: caseKind,
    results,
    describe: (result) => ({
      ...reportedCase(result, linksOf(result)),
      view: isShown(result) ? viewOf(result, lessonOf?.(result)) : undefined,
    }),
    findings: newFindings(results, expected).map((group) => findingOf(group, linksOf(group.evidence))),
  };
}

export function reportedCase(result: CaseResult<CheckName>, links: CaseLinks = {}): ReportedCheck {
  const { testCase, crash } = result;
  return {
    ...(result.outcome === 'failed' ? withDetails(result) : asCheck(result)),
    says: testCase.says,
    source: testCase.source,
    section: sectionOf(testCase),
    ...(result.outcome === 'advice' && { advice: failureHeadline(result) }),
    screen: isUnmetCase(result) ? caseScreen(result, links) : undefined,
    listed: callList(crash, 'soft'),
    fields: fieldsOf(result),
  };
}

/** States the evidence. Its events are the key lines of the transcript, which a crash-point test case has joined by now. */
function withDetails(result: CaseFailure<CheckName>): CaseFailure<CheckName> {
  const { expected, seen, location, crash, transcript } = result;
  const details = [
    ...(location === undefined ? [] : [`shows at ${describeLocation(location)}: ${location.action}`]),
    ...(crash?.calls ?? []),
    ...renderTranscript(transcript),
  ];
  const events = transcript.flatMap(({ isKey }, at) => (isKey === true ? at : []));
  const summary = `${titleOf(result)} Expected ${expected}; ${seen}`;
  return { ...result, evidence: [{ summary, events, details }] };
}

function fieldsOf(result: CaseResult<CheckName>): object {
  const { testCase, ms, transcript, crash } = result;
  return {
    rule: isDeviation(result) ? result.rule : testCase.rule,
    reports: testCase.reports ?? [],
    ...(isDeviation(result) && { expected: result.expected }),
    ...(isUnmetCase(result) && { seen: result.seen, location: result.location }),
    ms,
    transcript: transcript.map(({ nodes: _, isWitness: __, ...entry }) => entry),
    ...(crash && { crash: { point: crash.point, calls: crash.calls } }),
  };
}

function hasEvidence(result: CaseResult): boolean {
  return result.transcript.length > 0 || ('recording' in result && result.recording !== undefined);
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
  const { evidence, others, symptom, conditions = [], severity, consequence } = group;
  const { testCase, rule, provenRule, location } = evidence;
  return {
    name: testCase.name,
    cases: [evidence, ...others].map((failure) => failure.name),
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
