/** Renders the summary that is printed to the terminal at the end of a run that did not fail. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { PropertyResult } from '../../check/property.ts';
import { describeSurvived } from '../../check/survived.ts';
import { untestedNote } from '../../check/untested.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Language } from '../story/text.ts';
import { titleOfCheck } from './check-titles.ts';
import { comparisonLines } from './comparison.ts';
import { headline, ruleViolationNote } from './headline.ts';
import { heldGroups, type HeldGroup } from './held.ts';
import { exceptionRows, runOutput } from './node-output.ts';
import { screenLines } from './render-failure.ts';
import type { Results } from './results.ts';
import { checkCommand, describeDuration, testedOf, type RunInfo } from './run-info.ts';
import { scenarioLines } from './scenario-table.ts';
import { describeUnreached } from './search-info.ts';
import { describeProxy, groupSkips } from './skips.ts';
import { terminalStyle, type TerminalOptions, type TerminalStyle } from './terminal-style.ts';
import { wrapped } from './wrapped.ts';

interface SummaryOptions extends TerminalOptions {
  /** The language of the verdict. All other output is in English. */
  readonly language?: Language;
}

const evidenceShownMax = 2;
/** The maximum number of terminal lines for the details of one property. */
const detailLinesMax = 12;
const factWidth = 12;
const unreachedShownMax = 30;

export function renderSummary(
  whole: Judgement,
  results: Results,
  info: RunInfo,
  { language = 'en', ...options }: SummaryOptions,
): string {
  const judgement = reportedJudgement(whole);
  const style = terminalStyle(options);
  const { columns, paint, badge } = style;
  const factHead = (name: string): string => `  ${paint('dim', name.padEnd(factWidth - 3))} `;
  const fact = (name: string, text: string): string[] => wrapped(factHead(name), text, columns, factWidth);
  /** Formats a labelled shell command. It is never wrapped, so that it can be copied. */
  const command = (name: string, line: string): string => `${factHead(name)}${line}`;
  const having = (verdict: PropertyResult['verdict']): readonly PropertyResult[] =>
    judgement.properties.filter((property) => property.verdict === verdict);
  // The notes are printed directly below the verdict, because they may warn that the run was interrupted or
  // tested very little.
  const notes = [...(info.notes ?? []), ruleViolationNote(judgement)?.[language] ?? ''].flatMap((note) =>
    fact('note', note),
  );
  const compared = comparisonLines(judgement.comparison, (head, text) =>
    wrapped(head, text, columns, head.length),
  );
  // An exception may explain why the run proved nothing.
  const output = judgement.verdict === 'undecided' ? runOutput(judgement, info) : undefined;
  const exception = output === undefined ? [] : exceptionRows(output);
  const isPass = judgement.verdict === 'pass';
  const untested = isPass ? untestedNote(judgement.facts, results.survived) : undefined;
  const title = [headline(judgement), untested].flatMap((text) => text?.[language] ?? []).join(' ');
  const verdict = badge(judgement.verdict);
  const head = [
    '',
    ...wrapped(`${verdict.text} `, title, columns, verdict.width + 1).map((line) => paint('bold', line)),
    ...notes,
  ];
  const links = [
    ...(output?.path === undefined ? [] : [command('output', output.path)]),
    command('report', `${info.directory}/report.html`),
    command('recheck', checkCommand(info)),
    ...(info.replay === undefined ? [] : [command('replay', info.replay)]),
    '',
  ];
  // After a failure of the lab, the other checks prove nothing, and would scroll its cause off the screen.
  if (judgement.verdict === 'error') {
    const failures = having('fail').filter(({ concern }) => concern === 'lab');
    return [...head, '', ...failures.flatMap((each) => propertyLines(each, style)), '', ...links].join('\n');
  }
  const lines = (isBrief: boolean): string[] => [
    ...head,
    ...exception.flatMap(([name, text]) => fact(name, text)),
    '',
    ...[...having('fail'), ...having('undecided')].flatMap((property) => [
      ...propertyLines(property, style),
      '',
    ]),
    // Without a pass, the room goes to the reasons for that.
    ...(isPass
      ? heldLines(heldGroups(judgement.properties), isBrief, style)
      : wrapped(
          `  ${paint('green', '✓')} passed `,
          having('pass')
            .map(({ name }) => name)
            .join(', '),
          columns,
          11,
        )),
    ...scenarioLines(results.scenarios ?? [], columns).map((line) => line.replace('✓', paint('green', '✓'))),
    ...notCheckedLines(judgement.skipped, isBrief, style),
    '',
    ...(compared.length === 0 ? [] : [...compared, '']),
    ...fact('node', testedOf(info)),
    ...fact('unreached', describeUnreached(info.search, unreachedShownMax)),
    ...fact('survived', isPass ? describeSurvived(results.survived) : ''),
    ...fact('requests', operationsLine(results)),
    ...(isBrief
      ? []
      : [...fact('latency', latencyLine(results)), ...fact('duration', describeDuration(results))]),
    ...fact('proxy', results.proxy === null ? '' : describeProxy(results.proxy)),
    ...links,
    ...(isPass ? (info.additions ?? []) : []),
  ];
  // A pass that exceeds one screen leaves its remedies and its times to the report.
  return lines(isPass && lines(false).length > screenLines).join('\n');
}

function notCheckedLines(
  skipped: Judgement['skipped'],
  isBrief: boolean,
  { paint, columns }: TerminalStyle,
): string[] {
  if (skipped.length === 0) return [];
  return [
    `  ${paint('bold', 'Not checked')}${isBrief ? ' (remedies in the report)' : ''}`,
    ...groupSkips(skipped, isBrief).flatMap(({ names, why }) =>
      wrapped(`  ${paint('yellow', '–')} `, `${isBrief ? '' : 'skipped '}${names}: ${why}`, columns, 4),
    ),
  ];
}

/** The names form a column if the terminal has room for one. */
function heldLines(
  groups: readonly HeldGroup[],
  isBrief: boolean,
  { paint, columns }: TerminalStyle,
): string[] {
  const all = groups.flatMap(({ checks }) => checks);
  const width = Math.max(...all.map(({ sentence }) => sentence.length));
  const tick = `  ${paint('green', '✓')} `;
  const hasColumn = all.every(({ name }) => 4 + width + 2 + name.length <= columns);
  return groups.flatMap(({ title, checks }) => [
    ...(isBrief ? [] : [`  ${paint('bold', title)}`]),
    ...checks.flatMap(({ name, sentence }) =>
      hasColumn
        ? `${tick}${sentence.padEnd(width)}  ${paint('dim', name)}`
        : wrapped(tick, `${sentence} [${name}]`, columns, 4),
    ),
  ]);
}

function propertyLines(
  { name, verdict, evidence }: PropertyResult,
  { paint, columns }: TerminalStyle,
): string[] {
  const mark = verdict === 'fail' ? paint('red', '✗') : paint('yellow', '?');
  const [first, ...others] = evidence.slice(0, evidenceShownMax);
  const hidden = evidence.length - evidenceShownMax;
  const sentence = (text: string): string[] => wrapped('    ', text, columns, 4);
  return [
    `  ${mark} ${paint('bold', titleOfCheck(name))}`,
    ...sentence(first?.summary ?? verdict),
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

function operationsLine({ operations: { ok, fail, info }, okPerSecond }: Results): string {
  const [succeeded, refused, unknown] = [ok, fail, info].map((count) => count.toLocaleString('en-US'));
  return `${succeeded} succeeded (${okPerSecond}/s in the fault phase), ${refused} refused, ${unknown} with an unknown outcome`;
}

function latencyLine({ latencyMs }: Results): string {
  const kinds = Object.entries(latencyMs).map(
    ([f, { p50, p99 }]) => `${f} ${p50.toFixed(1)} / ${p99.toFixed(1)} ms`,
  );
  return kinds.length === 0 ? 'no successful requests' : `${kinds.join(', ')} (median / p99)`;
}
