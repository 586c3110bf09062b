/** The last screen of a run as text. */
import { styleText } from 'node:util';
import wrapAnsi from 'wrap-ansi';
import type { Story } from '../story/story.ts';
import { storyLines } from '../story/story-lines.ts';
import { buildStory } from '../story/tell-story.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Language } from '../story/text.ts';
import { harmless, headline } from './headline.ts';
import { nextCommand, type RunInfo } from './run-info.ts';
import type { Results } from './results.ts';
import { describeProxy, groupSkips } from './skips.ts';

export interface SummaryOptions {
  readonly colour: boolean;
  /** Columns of the screen; sentences are broken to fit. */
  readonly columns?: number;
  /** The language of the verdict and the story; the rest is English. */
  readonly language?: Language;
}

type Style = Parameters<typeof styleText>[0];
const columnsDefault = 100;
const columnsMin = 40;
const evidenceShownMax = 2;
/** How many lines of the screen the details of a property take. */
const detailLinesMax = 12;
const factWidth = 12;
/** Below the sentence of a step, after its number and its time. */
const stepIndent = 13;
const smallStepIndent = 7;

const badges: Readonly<Record<Judgement['verdict'], { readonly word: string; readonly style: Style }>> = {
  pass: { word: ' PASS ', style: ['bgGreen', 'black', 'bold'] },
  fail: { word: ' FAIL ', style: ['bgRed', 'white', 'bold'] },
  undecided: { word: ' UNDECIDED ', style: ['bgYellow', 'black', 'bold'] },
  error: { word: ' ERROR ', style: ['bgMagenta', 'white', 'bold'] },
};

export function renderSummary(
  judgement: Judgement,
  results: Results,
  info: RunInfo,
  { colour, columns: given = columnsDefault, language = 'en' }: SummaryOptions,
): string {
  const columns = Math.max(columnsMin, given);
  const paint = (style: Style, text: string): string =>
    colour ? styleText(style, text, { validateStream: false }) : text;
  const badge = badges[judgement.verdict];
  const word = colour ? badge.word : badge.word.trim();
  const factHead = (name: string): string => `  ${paint('dim', name.padEnd(factWidth - 3))} `;
  const fact = (name: string, text: string): string[] => wrapped(factHead(name), text, columns, factWidth);
  /** In one line, however long, so that it can be copied. */
  const command = (name: string, line: string): string => `${factHead(name)}${line}`;
  const having = (verdict: PropertyResult['verdict']): readonly PropertyResult[] =>
    judgement.properties.filter((property) => property.verdict === verdict);
  const names = (properties: readonly PropertyResult[]): string =>
    properties.map(({ name }) => name).join(', ');
  const failed = having('fail');
  const undecided = having('undecided');
  // Beside a failure, the sub-checks that were skipped are left to the report.
  const skipped = judgement.skipped.filter(({ name }) => failed.length === 0 || !name.includes('/'));
  const story = buildStory(judgement);
  const toldLines = (sentence: Story): string[] => {
    const { headline: first, steps, beside } = storyLines(sentence, language);
    const paragraph = (text: string, indent: number): string[] => wrapped('  ', text, columns, indent);
    return [
      ...wrapped(`${paint(badge.style, word)} `, first, columns, word.length + 1),
      '',
      ...reproducerLines(info.smallTest, paragraph, command),
      ...steps.flatMap((step) =>
        // A node's own words stand below the step.
        step.startsWith(' ')
          ? wrapped(' '.repeat(stepIndent), step.trimStart(), columns, stepIndent)
          : paragraph(step, stepIndent),
      ),
      '',
      ...beside.flatMap(([heading, says]) => paragraph(`${heading}: ${says}`, 4)),
      '',
      ...fact('known', info.known ?? ''),
      command('next', nextCommand(info)),
      '',
    ];
  };
  // If a run did not fail, its notes come first: it may have been interrupted, or have tested little.
  const notes = [...(info.notes ?? []), harmless(judgement)?.[language] ?? ''].flatMap((note) =>
    fact('note', note),
  );
  const lines = [
    '',
    ...(story === undefined
      ? [`${paint(badge.style, word)} ${paint('bold', headline(judgement)[language])}`, ...notes, '']
      : toldLines(story)),
    ...failed.flatMap((property, at) => [
      // If no mistake is known, the story has ended with this sentence.
      ...propertyLines(property, paint, columns, at === 0 && story !== undefined && story.did === undefined),
      '',
    ]),
    // Beside a failure, undecided properties are only named: often the failure is the reason.
    ...(failed.length > 0
      ? wrapped(`  ${paint('yellow', '?')} `, names(undecided), columns, 4)
      : undecided.flatMap((property) => [...propertyLines(property, paint, columns), ''])),
    ...wrapped(`  ${paint('green', '✓')} `, names(having('pass')), columns, 4),
    ...groupSkips(skipped).flatMap(({ names: skippedNames, why }) =>
      wrapped(`  ${paint('yellow', '– skipped')} `, `${skippedNames}: ${why}`, columns, factWidth),
    ),
    '',
    ...fact('answered', operationsLine(results)),
    ...fact('latency', latencyLine(results)),
    ...fact('proxy', results.proxy === null ? '' : describeProxy(results.proxy)),
    ...(story === undefined ? [] : notes),
    command('report', `${info.directory}/report.html`),
    command('again', `${info.command} check ${info.directory}`),
    ...(info.replay === undefined || nextCommand(info) === info.replay
      ? []
      : [command('replay', info.replay)]),
    '',
  ];
  return lines.join('\n');
}

/** Above the story: these steps are enough, and run again in a second. */
function reproducerLines(
  smallTest: RunInfo['smallTest'],
  paragraph: (text: string, indent: number) => string[],
  command: (name: string, line: string) => string,
): string[] {
  if (smallTest === undefined) return [];
  const { steps, seen, again } = smallTest;
  return [
    '  One node shows it alone:',
    '',
    ...steps.flatMap((step, at) => paragraph(`${String(at + 1).padStart(3)}. ${step}`, smallStepIndent)),
    ...paragraph(`  => ${seen}`, smallStepIndent),
    '',
    command('again', again),
    '',
    '  The whole run:',
    '',
  ];
}

function propertyLines(
  { name, verdict, evidence }: PropertyResult,
  paint: (style: Style, text: string) => string,
  columns: number,
  /** Whether the story has ended with its first sentence. */
  isTold = false,
): string[] {
  const mark = verdict === 'fail' ? paint('red', '✗') : paint('yellow', '?');
  const [first, ...others] = evidence.slice(0, evidenceShownMax);
  const hidden = evidence.length - evidenceShownMax;
  const sentence = (text: string): string[] => wrapped('    ', text, columns, 4);
  return [
    `  ${mark} ${paint('bold', name)}`,
    ...(isTold ? [] : sentence(first?.summary ?? verdict)),
    ...detailLines(first?.details ?? [], columns).map((line) => paint('dim', line)),
    ...others.flatMap(({ summary }) => sentence(summary)),
    ...(hidden > 0 ? [paint('dim', `    … and ${hidden} more in report.html`)] : []),
  ];
}

/** Shows the last details, since a node says most at its end, and counts the others. */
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
  return `${ok} ok (${okPerSecond} a second), ${fail} refused, ${info} unknown`;
}

function latencyLine({ latencyMs }: Results): string {
  const kinds = Object.entries(latencyMs).map(
    ([f, { p50, p99 }]) => `${f} ${p50.toFixed(1)} / ${p99.toFixed(1)} ms`,
  );
  return kinds.length === 0 ? 'no answers' : `${kinds.join(', ')} (median / 99 %)`;
}

/**
 * Breaks a sentence between words, and a word that is longer than a line at the end of the line. `head` stands
 * before the first line and may hold colours, which take no width. Text of a node may hold anything, and must
 * not move the cursor.
 */
function wrapped(head: string, text: string, columns: number, indent: number): string[] {
  if (text === '') return [];
  const lines = wrapAnsi(text.replaceAll(/\p{Cc}/gu, ' '), columns - indent, { hard: true }).split('\n');
  return lines.map((line, at) => `${at === 0 ? head : ' '.repeat(indent)}${line}`);
}
