/** Turns the screen of the command line into what the page shows. */
import type { NodeLogs } from '../../../../formats/history/free-form-lines.ts';
import { incarnationMark } from '../../../../formats/history/trace.ts';
import type { FailureScreen, Row } from '../../../../results/report/failure-screen.ts';
import { screenViewerPage } from '../../../../results/report/screen-viewer.ts';
import { exceptionHeadline } from '../../../../results/report/viewer.ts';
import { leadRows } from '../../../../explain/story/source-story.ts';
import { linesIn } from '../../../sim/guest/stack-lines.ts';
import type { StageResult } from '../../../../stages/result.ts';
import type { TutorialStep } from '../../../tutorial/steps.ts';
import { failureOf } from '../../../tutorial/teaching-step.ts';
import type { PageFailure } from '../protocol.ts';
import type { Report } from './report.ts';
import type { SourceFile } from '../../../../formats/source-location.ts';
import { findingsIn } from '../../../../stages/findings.ts';

interface Stop {
  readonly screen: FailureScreen;
  readonly stage: StageResult | undefined;
  readonly report: Report | undefined;
}

const printedLinesMax = 400;
const printedLineLengthMax = 1_000;

export function describeFailure(
  { screen, stage, report }: Stop,
  steps: readonly TutorialStep[],
  sources: readonly SourceFile[],
): PageFailure {
  const { verdict = 'fail', headline, exception = [], facts = [], notes = [], links } = screen;
  const linked = (wanted: string): string | undefined =>
    steps.find(({ link }) => links.some(([label, text]) => label === wanted && text === link))?.id;
  const location = screen.location ?? (stage && findingsIn(stage)[0]?.location);
  const [thrown] = linesIn(exception.map(([, text]) => text).join('\n'), sources);
  const threw = exceptionHeadline(report?.recording ?? stage?.recording)?.en;
  const rows: Row[] = [
    ['seen', threw === undefined ? '' : headline],
    // Without a location, the line's action is the exception.
    ...(threw !== undefined || (location === undefined && thrown !== undefined) ? [] : exception.slice(0, 1)),
    ...leadRows(location),
    ...(report?.rows ?? []),
    ...facts.filter(([label]) => label !== 'shows at'),
    ['faults', screen.faults?.join('\n') ?? ''],
    ['details', screen.output?.join('\n') ?? ''],
    ...notes,
  ];
  return {
    verdict,
    headline: threw ?? headline,
    taughtIn: linked('taught in'),
    check: stage && failureOf(stage).name,
    line: location
      ? { number: location.line, action: location.action }
      : thrown && { number: thrown.line, action: exception[0]?.[1] ?? '' },
    rows: rows.filter(([, text]) => text !== ''),
    events: (screen.steps ?? []).map(({ label, text, isKey = false }) => ({ label, text, isKey })),
    viewer: report?.viewer?.() ?? screenViewerPage({ ...screen, replay: '' }, stage),
  };
}

/** Returns the last lines that the nodes printed, in order of time. Empty if they printed nothing themselves. */
export function printedIn(logs: NodeLogs): string {
  const lines = [...logs]
    .flatMap(([node, log]) => log.split('\n').map((line) => ({ node, line })))
    .filter(({ line }) => line !== '' && !line.includes(incarnationMark))
    .toSorted((a, b) => parseFloat(a.line) - parseFloat(b.line))
    .map(({ node, line }) => `${node} ${line.trimStart().slice(0, printedLineLengthMax)}`);
  return [...(lines.length > printedLinesMax ? ['…'] : []), ...lines.slice(-printedLinesMax)].join('\n');
}
