/** Formats the line of a stage, and the end of a command in which no stage failed. */
import { styleText } from 'node:util';
import { countOf, type StageOutcome, type StageResult } from './stage.ts';

export interface EndedStage extends StageResult {
  readonly name: string;
  readonly ms: number;
}

const marks = {
  passed: ['green', '✓'],
  failed: ['red', '✗'],
  skipped: ['dim', '–'],
  inconclusive: ['yellow', '?'],
  running: ['dim', '…'],
} as const;
const nameWidth = 13;
const timeWidth = 5;
/** Longer summaries are cut, so that a stage takes one line. The text below the stages has the rest. */
const summaryMax = 77;

interface StageLine extends Pick<EndedStage, 'name' | 'summary' | 'ms' | 'expectedFailures'> {
  readonly outcome: StageOutcome | 'running';
}

export function stageLine({ name, outcome, summary, ms, expectedFailures = 0 }: StageLine): string {
  const [style, mark] = marks[outcome];
  const time = `${Math.round(ms / 1_000)} s`.padStart(timeWidth);
  const [first = ''] = summary.split('\n');
  const prefix = outcome === 'skipped' || outcome === 'inconclusive' ? `${outcome}: ` : '';
  const suffix = expectedFailures === 0 ? '' : `, ${countOf(expectedFailures, 'expected failure')}`;
  const text = prefix + first + suffix;
  const shown = text.length > summaryMax ? `${text.slice(0, summaryMax - 1)}…` : text;
  return `${styleText(style, mark)} ${name.padEnd(nameWidth)}${styleText('dim', time)}  ${shown}`.trimEnd();
}

export function verdictLine(exitCode: number, stages: readonly EndedStage[]): string {
  const expected = stages.reduce((sum, { expectedFailures = 0 }) => sum + expectedFailures, 0);
  const found =
    expected === 0
      ? 'No stage found a bug'
      : `No stage found a bug besides ${countOf(expected, 'expected failure')}`;
  return exitCode === 0
    ? `${styleText(['bold', 'green'], 'PASS')}  ${found}.`
    : `${styleText(['bold', 'yellow'], 'UNDECIDED')}  ${found}, but some stages that you asked for were skipped.`;
}

const namesMax = 3;
const reasonsMax = 2;

/** Lists what was skipped. Everything in a stage that has the same remedy shares one entry. */
export function notTestedLines(stages: readonly EndedStage[]): string[] {
  const entries = stages.flatMap(({ name, notTested }) =>
    [...Map.groupBy(notTested, ({ remedy }) => remedy)].map(([remedy, group], at) => {
      const names = group.map(({ what }) => what).filter((what) => what !== name);
      const reasons = [...new Set(group.map(({ reason }) => reason.replace(/\.$/, '')))];
      const named = names.length > namesMax ? `${names.length} tests` : names.join(', ');
      const subject = named === '' ? '' : `${named}: `;
      const more = reasons.length > reasonsMax ? '; and other reasons' : '';
      const label = (at === 0 ? name : '').padEnd(nameWidth);
      return `  ${label} ${subject}${reasons.slice(0, reasonsMax).join('; ')}${more}. ${remedy}`;
    }),
  );
  return entries.length === 0 ? [] : ['', 'Not tested:', ...entries];
}
