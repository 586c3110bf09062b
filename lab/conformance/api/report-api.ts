/** Describes the results of API checks for the reports. Their evidence is the requests and responses. */
import { describeRule } from '../../check/rules/rules.ts';
import { linesWithoutException } from '../../results/report/crash-lines.ts';
import {
  eventsOn,
  numberedSteps,
  type FailureScreen,
  type Row,
} from '../../results/report/failure-screen.ts';
import { withNodeOutput, type NodeOutput } from '../../results/report/node-output.ts';
import { screenHeadline, screenViewer } from '../../results/report/screen-viewer.ts';
import type { RanChecks } from '../../stages/checks/conclude-checks.ts';
import type { ReportedCheck, ReportFormat } from '../../stages/checks/reported-check.ts';
import { redact } from '../../support/secrets.ts';
import { nodesElectLeader } from './checks/start.ts';
import { failureOf } from './failure.ts';
import type { ApiFailure, ApiResult } from './api-result.ts';
import { apiKind } from './shared-cluster.ts';

export const apiFormat: ReportFormat = {
  file: 'api',
  title: 'API checks',
  fixture: 'a cluster that gets one request at a time',
  untested: 'concurrent clients, or faults of the network and the disk',
};

interface ApiReportOptions {
  readonly output?: NodeOutput;
  /** The command that runs the checks again. */
  readonly replay?: string | undefined;
  readonly isCoursework?: boolean | undefined;
  /** Further rows for a failure that shows requests. */
  readonly notes?: readonly Row[];
}

export function ranApiChecks(
  results: readonly ApiResult[],
  { output = { logs: new Map() }, ...rest }: ApiReportOptions = {},
): RanChecks<ApiResult> {
  const undecided = withNodeOutput({ headline: '', replay: rest.replay, links: [] }, output);
  const describe = (result: ApiResult): ReportedCheck => {
    const { link: source } = result;
    const about = { source, section: { name: source.replace(/.*#/, ''), cites: '' } };
    if (result.outcome === 'failed') return { ...result, ...about, ...explain(result, { ...rest, output }) };
    return { ...result, ...about, screen: result.outcome === 'passed' ? undefined : undecided };
  };
  return { kind: apiKind, results, describe };
}

function explain(
  result: ApiFailure,
  options: ApiReportOptions & { readonly output: NodeOutput },
): Pick<ReportedCheck, 'screen' | 'view' | 'fields'> & Pick<ApiFailure, 'evidence'> {
  const screen = apiScreen(result, options);
  const { expected, calls, hint, output } = failureOf(result);
  return {
    screen,
    evidence: [{ ...result.evidence[0], details: eventsOn(screen) }],
    view: {
      headline: screenHeadline(screen, result).en,
      render: (heading) => screenViewer(result.name, screen, result, heading),
    },
    fields: { expected, calls, hint, output, location: result.location },
  };
}

/** A node without a leader, such as a new starter, gets its next step. */
const firstStep = 'Your nodes start. Next, elect one leader (Raft §5.2, and lab 1 of the tutorial).';

function apiScreen(
  result: ApiFailure,
  { output, replay, isCoursework, notes = [] }: ApiReportOptions & { readonly output: NodeOutput },
): FailureScreen {
  const { name, seen, summary = seen, provenRule, peerMessages = [], location } = result;
  const { link, expected, calls, hint } = failureOf(result);
  // A mismatch lists only the exchanges that show it.
  const steps = numberedSteps([
    ...calls.map(({ request, outcome }) => (outcome === '' ? request : `${request} → ${outcome}`)),
    ...peerMessages.map((line) => redact(line)),
  ]);
  const isFirstStep = isCoursework === true && name === nodesElectLeader.name;
  const facts = Object.entries({
    ...(isFirstStep && { seen }),
    expected,
    ...(provenRule && { rule: describeRule(provenRule) }),
    hint,
    ...(isFirstStep && { next: firstStep }),
  });
  const screen: FailureScreen = {
    headline: redact(`${name}: ${summary}`),
    steps,
    output: linesWithoutException(result.output ?? ''),
    facts: [...facts, ...(steps.length === 0 ? [] : notes)],
    replay,
    links: [[result.hasAdapter === true ? 'read' : 'contract', link]],
  };
  // The location of an exit already quotes the exception.
  if (location !== undefined) return { ...screen, location, outputPath: output.path };
  return withNodeOutput(screen, { ...output, atExit: { output: result.output ?? '' } });
}
