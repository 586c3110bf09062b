/** Renders the summary that is printed to the terminal at the end of a run that did not fail. */
import { isFailure } from '../../check/check-result.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { describeOutages, finalOutage } from '../../check/facts/outage.ts';
import { isSubCheck, type PropertyResult } from '../../check/property.ts';
import { describeHappened } from '../../check/survived.ts';
import { describeUntested } from '../../check/untested.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Language } from '../../explain/story/text.ts';
import { additionsRow } from './additions.ts';
import { titleOfCheck } from './check-titles.ts';
import { comparisonRows } from './comparison.ts';
import { tryAgainLabel, type Row } from './failure-screen.ts';
import { headline, ruleViolationNote } from './headline.ts';
import { heldGroups } from './held.ts';
import { exceptionRows, runOutput } from './node-output.ts';
import { outcomeLines, interruptLines, passLines, rowLines, type OutcomeScreen } from './outcome-screen.ts';
import type { Results } from './results.ts';
import { linkLines } from './row-layout.ts';
import { interruptedNote, testedOf, type RunInfo } from './run-info.ts';
import { countScenarios, scenarioGaps } from './scenario-table.ts';
import { describeUnreached } from './search-info.ts';
import { groupSkips, hasRemedy } from './skips.ts';
import { terminalStyle, type TerminalOptions, type TerminalStyle } from './terminal-style.ts';
import { wrapped } from './wrapped.ts';

interface SummaryOptions extends TerminalOptions {
  /** The language of the verdict. All other output is in English. */
  readonly language?: Language;
}

const evidenceShownMax = 2;
/** The maximum number of terminal lines for the details of one property. */
const detailLinesMax = 12;
const unreachedShownMax = 30;

export function renderSummary(
  whole: Judgement,
  results: Results,
  info: RunInfo,
  { language = 'en', ...options }: SummaryOptions,
): string {
  const judgement = reportedJudgement(whole);
  const run = { judgement, results, info, language };
  if (judgement.verdict === 'pass')
    return ['', ...outcomeLines(passScreen(run), passLines - 1, options), ''].join('\n');
  const isInterrupted = judgement.verdict === 'undecided' && info.isInterrupted === true;
  const lines = isInterrupted
    ? outcomeLines(interruptScreen(run), interruptLines, options)
    : openLines(run, options);
  return ['', ...lines, ''].join('\n');
}

interface SummarizedRun {
  readonly judgement: Judgement;
  readonly results: Results;
  readonly info: RunInfo;
  readonly language: Language;
}

function passScreen(run: SummarizedRun): OutcomeScreen {
  const { judgement, results, info, language } = run;
  // The first check of safety and of progress stand for the others.
  const held = heldGroups(
    judgement.properties.filter(({ concern }) => concern === 'safety' || concern === 'liveness'),
  );
  return {
    verdict: 'pass',
    headline: headline(judgement)[language],
    rows: [
      ['node', testedOf(info)],
      ...held.map(({ checks }): Row => ['held', checks[0]?.sentence ?? '']),
      ['survived', describeHappened(results.survived)],
      ...countRows(run),
      ['not tested', describeUntested(judgement)[language]],
      additionsRow(info.additions),
      ...noteRows(run),
    ],
    details: skipRows(run),
    links: linksOf(info, 'replay'),
  };
}

function interruptScreen({ judgement, results, info, language }: SummarizedRun): OutcomeScreen {
  const { notes = [] } = info;
  return {
    verdict: 'undecided',
    headline:
      `Interrupted before the run had a verdict. ${describeOutages([finalOutage(judgement.facts.history)])}`.trim(),
    rows: [
      ['note', ruleViolationNote(judgement)?.[language] ?? ''],
      [
        'requests',
        judgement.facts.phases.has('faults')
          ? operationsLine(results)
          : 'none, because no cluster had become ready',
      ],
      ['scenarios', results.operations.total === 0 ? '' : countScenarios(results.scenarios)],
    ],
    details: notes.filter((note) => note !== interruptedNote).map((note) => ['note', note]),
    links: [reportLink(info)],
  };
}

/** Explains why a run has no verdict. */
function openLines(run: SummarizedRun, options: TerminalOptions): string[] {
  const { judgement, results, info, language } = run;
  const { verdict, properties } = judgement;
  const style = terminalStyle(options);
  // After a failure of the lab, the other checks prove nothing, and would scroll its cause off the screen.
  const isError = verdict === 'error';
  const open = properties.filter((each) =>
    isError ? each.outcome === 'inconclusive' && each.cause === 'lab' : each.outcome !== 'passed',
  );
  // An exception may explain why the run proved nothing.
  const output = isError ? undefined : runOutput(judgement, info);
  const rows = [...noteRows(run), ...(output === undefined ? [] : exceptionRows(output))];
  const totals: Row[] = [
    ['node', testedOf(info)],
    ['requests', operationsLine(results)],
    ...countRows(run),
    ...scenarioGaps(results.scenarios).map((gap): Row => ['scenarios', gap]),
  ];
  return [
    ...outcomeLines({ verdict, headline: headline(judgement)[language], rows, links: [] }, Infinity, options),
    '',
    ...open.flatMap((property) => [...propertyLines(property, style), '']),
    ...rowLines(isError ? [] : totals, style),
    ...linkLines([['output', output?.path ?? ''], ...linksOf(info, tryAgainLabel)], style),
  ];
}

function countRows({ judgement: { properties, skipped }, results }: SummarizedRun): Row[] {
  const passed = properties.filter(({ outcome }) => outcome === 'passed').length;
  const counts = Object.entries({
    passed,
    inconclusive: properties.length - passed,
    skipped: skipped.length,
  });
  return [
    ['checks', counts.flatMap(([word, count]) => (count === 0 ? [] : `${count} ${word}`)).join(', ')],
    ['scenarios', countScenarios(results.scenarios)],
  ];
}

function noteRows({ judgement, info, language }: SummarizedRun): Row[] {
  return [
    ['note', ruleViolationNote(judgement)?.[language] ?? ''],
    ...comparisonRows(judgement.comparison),
    ...(info.notes ?? []).map((note): Row => ['note', note]),
    ['unreached', describeUnreached(info.search, unreachedShownMax)],
  ];
}

function skipRows({ judgement }: SummarizedRun): Row[] {
  const skips = judgement.skipped.filter((skip) => !isSubCheck(skip) && hasRemedy(skip));
  return groupSkips(skips).map(({ names, why }) => ['skipped', `${names}: ${why}`]);
}

function linksOf(info: RunInfo, label: string): Row[] {
  return [[label, info.replay ?? ''], reportLink(info)];
}

function reportLink({ directory }: RunInfo): Row {
  return ['report', `${directory}/report.html`];
}

function propertyLines(result: PropertyResult, { paint, columns }: TerminalStyle): string[] {
  const { name, outcome, evidence } = result;
  const mark = isFailure(result) ? paint('red', '✗') : paint('yellow', '?');
  const [first, ...others] = evidence.slice(0, evidenceShownMax);
  const hidden = evidence.length - evidenceShownMax;
  const sentence = (text: string): string[] => wrapped('    ', text, columns, 4);
  return [
    `  ${mark} ${paint('bold', titleOfCheck(name))}`,
    ...sentence(first?.summary ?? outcome),
    ...detailLines(first?.details ?? [], columns).map((line) => paint('dim', line)),
    ...others.flatMap(({ summary }) => sentence(summary)),
    ...(hidden > 0 ? [paint('dim', `    … and ${hidden} more in report.html`)] : []),
  ];
}

/**
 * Returns as many of the details as fit in `detailLinesMax` lines, and a count of the omitted ones. It keeps
 * the last details, because a node's most recent output is the most informative.
 */
function detailLines(details: readonly string[], columns: number): string[] {
  const rows: string[] = [];
  let left = details.length;
  for (const detail of details.toReversed()) {
    const lines = wrapped('      ', detail, columns, 8);
    if (rows.length > 0 && rows.length + lines.length > detailLinesMax) break;
    rows.unshift(...lines.slice(0, detailLinesMax));
    if (lines.length > detailLinesMax) rows.push('      …');
    left -= 1;
  }
  return left === 0 ? rows : [...rows, `      … and ${left} more in report.html`];
}

function operationsLine({ operations: { ok, fail, info } }: Results): string {
  const [succeeded, refused, unknown] = [ok, fail, info].map((count) => count.toLocaleString('en-US'));
  return `${succeeded} succeeded, ${refused} refused, ${unknown} with an unknown outcome`;
}
