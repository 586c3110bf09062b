/** Renders the summary that is printed to the terminal at the end of a run. */
import { styleText } from 'node:util';
import wrapAnsi from 'wrap-ansi';
import type { Story } from '../story/story.ts';
import { storyLines } from '../story/story-lines.ts';
import { buildStory } from '../story/build-story.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Language } from '../story/text.ts';
import { ruleViolationNote, headline } from './headline.ts';
import { checkCommand, nextCommand, type RunInfo } from './run-info.ts';
import type { Results } from './results.ts';
import { describeProxy, groupSkips } from './skips.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { comparisonLines } from './comparison.ts';

export interface SummaryOptions {
  readonly colour: boolean;
  /** The terminal width to wrap text to. */
  readonly columns?: number;
  /** The language of the verdict and of the explanation of a failure. All other output is in English. */
  readonly language?: Language;
}

type Style = Parameters<typeof styleText>[0];
const columnsDefault = 100;
const columnsMin = 40;
const evidenceShownMax = 2;
/** The maximum number of terminal lines for the details of one property. */
const detailLinesMax = 12;
const factWidth = 12;
/**
 * The indent for wrapped lines in the steps of a failure. It is the width of the step number and the time.
 */
const stepIndent = 13;
const smallStepIndent = 7;

const badges: Readonly<Record<Judgement['verdict'], { readonly word: string; readonly style: Style }>> = {
  pass: { word: ' PASS ', style: ['bgGreen', 'black', 'bold'] },
  fail: { word: ' FAIL ', style: ['bgRed', 'white', 'bold'] },
  undecided: { word: ' UNDECIDED ', style: ['bgYellow', 'black', 'bold'] },
  error: { word: ' ERROR ', style: ['bgMagenta', 'white', 'bold'] },
};

export function renderSummary(
  whole: Judgement,
  results: Results,
  info: RunInfo,
  { colour, columns: given = columnsDefault, language = 'en' }: SummaryOptions,
): string {
  const judgement = reportedJudgement(whole);
  const columns = Math.max(columnsMin, given);
  const paint = (style: Style, text: string): string =>
    colour ? styleText(style, text, { validateStream: false }) : text;
  const badge = badges[judgement.verdict];
  const word = colour ? badge.word : badge.word.trim();
  const factHead = (name: string): string => `  ${paint('dim', name.padEnd(factWidth - 3))} `;
  const fact = (name: string, text: string): string[] => wrapped(factHead(name), text, columns, factWidth);
  /** Formats a labelled shell command. It is never wrapped, so that it can be copied. */
  const command = (name: string, line: string): string => `${factHead(name)}${line}`;
  const having = (verdict: PropertyResult['verdict']): readonly PropertyResult[] =>
    judgement.properties.filter((property) => property.verdict === verdict);
  const names = (properties: readonly PropertyResult[]): string =>
    properties.map(({ name }) => name).join(', ');
  const failed = having('fail');
  const inconclusive = having('undecided');
  // If a property failed, omit the skipped sub-checks (names with a slash). The HTML report still lists them.
  const skipped = judgement.skipped.filter(({ name }) => failed.length === 0 || !name.includes('/'));
  const story = buildStory(judgement);
  const renderStory = (failure: Story): string[] => {
    const { headline: first, steps, explanations } = storyLines(failure, language);
    const paragraph = (text: string, indent: number): string[] => wrapped('  ', text, columns, indent);
    return [
      ...wrapped(`${paint(badge.style, word)} `, first, columns, word.length + 1),
      '',
      ...reproducerLines(info.smallTest, paragraph, command),
      ...steps.flatMap((step) =>
        // An indented line is a node's debug output. It is printed below the step that it belongs to.
        step.startsWith(' ')
          ? wrapped(' '.repeat(stepIndent), step.trimStart(), columns, stepIndent)
          : paragraph(step, stepIndent),
      ),
      '',
      ...explanations.flatMap(([heading, sentence]) => paragraph(`${heading}: ${sentence}`, 4)),
      '',
      ...fact('same bug', info.known ?? ''),
      command('next', nextCommand(info)),
      '',
    ];
  };
  // If the run did not fail, these notes are printed directly below the verdict, because they may warn that
  // the run was interrupted or tested very little.
  const notes = [...(info.notes ?? []), ruleViolationNote(judgement)?.[language] ?? ''].flatMap((note) =>
    fact('note', note),
  );
  const compared = comparisonLines(judgement.comparison, (head, text) =>
    wrapped(head, text, columns, head.length),
  );
  const lines = [
    '',
    ...(story === undefined
      ? [`${paint(badge.style, word)} ${paint('bold', headline(judgement)[language])}`, ...notes, '']
      : renderStory(story)),
    ...failed.flatMap((property, at) => [
      // The last argument omits the first evidence summary if `renderStory` has already printed it. That
      // happens when the lab could not tell what the faulty node did.
      ...propertyLines(
        property,
        paint,
        columns,
        at === 0 && story !== undefined && story.faultyBehaviour === undefined,
      ),
      '',
    ]),
    // If any property failed, the inconclusive properties are listed only by name, because they are often a
    // side effect of the failure.
    ...(failed.length > 0
      ? wrapped(`  ${paint('yellow', '?')} `, names(inconclusive), columns, 4)
      : inconclusive.flatMap((property) => [...propertyLines(property, paint, columns), ''])),
    ...wrapped(`  ${paint('green', '✓')} `, names(having('pass')), columns, 4),
    ...groupSkips(skipped).flatMap(({ names: skippedNames, why }) =>
      wrapped(`  ${paint('yellow', '– skipped')} `, `${skippedNames}: ${why}`, columns, factWidth),
    ),
    '',
    ...(compared.length === 0 ? [] : [...compared, '']),
    ...fact('requests', operationsLine(results)),
    ...fact('latency', latencyLine(results)),
    ...fact('proxy', results.proxy === null ? '' : describeProxy(results.proxy)),
    ...(story === undefined ? [] : notes),
    command('report', `${info.directory}/report.html`),
    command('recheck', checkCommand(info)),
    ...(info.replay === undefined || nextCommand(info) === info.replay
      ? []
      : [command('replay', info.replay)]),
    '',
  ];
  return lines.join('\n');
}

/**
 * Renders the minimal reproducer. It is printed above the explanation of the full run, because it is shorter
 * and replays in about a second.
 */
function reproducerLines(
  smallTest: RunInfo['smallTest'],
  paragraph: (text: string, indent: number) => string[],
  command: (name: string, line: string) => string,
): string[] {
  if (smallTest === undefined) return [];
  const { steps, seen, again } = smallTest;
  return [
    '  Minimal reproducer (single node):',
    '',
    ...steps.flatMap((step, at) => paragraph(`${String(at + 1).padStart(3)}. ${step}`, smallStepIndent)),
    ...paragraph(`  => ${seen}`, smallStepIndent),
    '',
    command('replay', again),
    '',
    '  In the full run:',
    '',
  ];
}

function propertyLines(
  { name, verdict, evidence }: PropertyResult,
  paint: (style: Style, text: string) => string,
  columns: number,
  /**
   * Whether to omit the first evidence summary, because the explanation of the failure already includes it.
   */
  isInStory = false,
): string[] {
  const mark = verdict === 'fail' ? paint('red', '✗') : paint('yellow', '?');
  const [first, ...others] = evidence.slice(0, evidenceShownMax);
  const hidden = evidence.length - evidenceShownMax;
  const sentence = (text: string): string[] => wrapped('    ', text, columns, 4);
  return [
    `  ${mark} ${paint('bold', name)}`,
    ...(isInStory ? [] : sentence(first?.summary ?? verdict)),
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
  return `${ok} ok (${okPerSecond}/s), ${fail} refused, ${info} unknown`;
}

function latencyLine({ latencyMs }: Results): string {
  const kinds = Object.entries(latencyMs).map(
    ([f, { p50, p99 }]) => `${f} ${p50.toFixed(1)} / ${p99.toFixed(1)} ms`,
  );
  return kinds.length === 0 ? 'no successful requests' : `${kinds.join(', ')} (median / 99 %)`;
}

/**
 * Wraps text at word boundaries, and splits words that are longer than a line. `head` is prepended to the
 * first line and may contain colour codes. Control characters are replaced, so that a node's output cannot
 * move the cursor.
 */
function wrapped(head: string, text: string, columns: number, indent: number): string[] {
  if (text === '') return [];
  const lines = wrapAnsi(text.replaceAll(/\p{Cc}/gu, ' '), columns - indent, { hard: true }).split('\n');
  return lines.map((line, at) => `${at === 0 ? head : ' '.repeat(indent)}${line}`);
}
