/** Formats the line of a stage, and the sentences about a verdict that the terminal and the reports share. */
import type { Outcome } from '../check/check-result.ts';
import { verdictOfExitCode, type ExitCode } from '../check/exit-code.ts';
import { commonTopics, withStandingLimits } from '../check/untested.ts';
import { passCaveats } from '../results/report/pass-caveats.ts';
import { terminalStyle, type TerminalOptions } from '../results/report/terminal-style.ts';
import { countOf } from '../support/count-of.ts';
import { screenOf } from './findings.ts';
import { countExpected, outcomeOf, skippedChecks, type StageResult } from './result.ts';
import type { EndedStage, VerifyOutcome } from './run-stages.ts';

export function verdictWord(code: ExitCode): string {
  return verdictOfExitCode(code).toUpperCase();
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

type StageLine = Pick<EndedStage, 'name' | 'summary' | 'ms'>;

export function stageWord(stage: EndedStage): Outcome | 'unfinished' {
  return screenOf(stage)?.verdict === 'unfinished' ? 'unfinished' : outcomeOf(stage);
}

export function stageLine(stage: EndedStage, options: TerminalOptions = {}): string {
  const outcome = outcomeOf(stage);
  const expected = countExpected(stage);
  const prefix = outcome === 'skipped' || outcome === 'inconclusive' ? `${stageWord(stage)}: ` : '';
  const suffix = expected === 0 ? '' : `, ${countOf(expected, 'expected failure')}`;
  const [first = ''] = stage.summary.split('\n');
  return formatLine({ ...stage, summary: prefix + first + suffix }, outcome, options);
}

export function formatLine(
  { name, summary, ms }: StageLine,
  outcome: Outcome | 'running',
  options: TerminalOptions,
): string {
  const { paint } = terminalStyle(options);
  const [style, mark] = marks[outcome];
  const time = `${Math.round(ms / 1_000)} s`.padStart(timeWidth);
  const shown = summary.length > summaryMax ? `${summary.slice(0, summaryMax - 1)}…` : summary;
  return `${paint(style, mark)} ${name.padEnd(nameWidth)}${paint('dim', time)}  ${shown}`.trimEnd();
}

/** Returns the headline that the terminal and all reports give a verdict. */
export function verdictHeadline({ exitCode, stages, screen, headline }: VerifyOutcome): string {
  const expected = countExpected({ checks: stages.flatMap(({ checks }) => checks) });
  const besides = expected === 0 ? '' : ` besides ${countOf(expected, 'expected failure')}`;
  const but = exitCode === 0 ? '' : ', but some stages that you asked for were skipped';
  const caveats = passCaveats(
    stages.find(({ localReads }) => localReads !== undefined)?.localReads,
    stages.flatMap(({ comparison }) => comparison?.expected ?? []),
  );
  const own = [`No stage found a bug${besides}${but}.`, ...caveats.map(({ en }) => en)].join(' ');
  return screen?.headline ?? headline ?? own;
}

/** Returns what a stage has shown. Empty unless it has passed without expected failures. */
export function shownBy(stage: EndedStage): string {
  return outcomeOf(stage) === 'passed' && countExpected(stage) === 0 ? (stage.shows ?? '') : '';
}

/** Returns what no run of any stage has tested. Undefined if no stage has run a cluster with a plan. */
export function untestedOf(stages: readonly StageResult[]): StageResult['untested'] {
  const all = stages.flatMap(({ untested }) => untested ?? []);
  if (all.length === 0) return undefined;
  return {
    topics: all.map(({ topics }) => topics).reduceRight(commonTopics),
    additions: all.findLast(({ additions }) => additions.length > 0)?.additions ?? [],
  };
}

export function untestedSentence(verdict: VerifyOutcome): string {
  return `Not tested: ${untestedTopics(verdict)}.`;
}

/** Names the large gaps of a pass, and the limits of the lab. */
export function untestedTopics({ stages }: Pick<VerifyOutcome, 'stages'>): string {
  const conformance = stages.find(({ name }) => name === 'conformance');
  const isSkipped = conformance !== undefined && outcomeOf(conformance) === 'skipped';
  const topics = untestedOf(stages)?.topics.join(', ');
  // The conformance tests may have covered the same topics with one node.
  const where = conformance === undefined || isSkipped || topics === '' ? '' : ' (in a cluster)';
  return withStandingLimits([
    ...new Set(stages.flatMap(({ unselected = [] }) => unselected)),
    topics === undefined ? 'a cluster under random faults' : topics + where,
    isSkipped ? "one node against Raft's rules (conformance)" : '',
  ]);
}

const namesMax = 3;
const reasonsMax = 2;

/** Lists what a stage has skipped. Everything that has the same remedy shares one entry. */
export function notTestedIn(stage: EndedStage): string[] {
  return [...Map.groupBy(skippedChecks(stage), ({ remedy }) => remedy)].map(([remedy, group]) => {
    const names = group.map(({ name }) => name).filter((name) => name !== stage.name);
    const reasons = [...new Set(group.map(({ reason }) => reason.replace(/\.$/, '')))];
    const named = names.length > namesMax ? `${names.length} tests` : names.join(', ');
    const subject = named === '' ? '' : `${named}: `;
    const more = reasons.length > reasonsMax ? '; and other reasons' : '';
    return `${subject}${reasons.slice(0, reasonsMax).join('; ')}${more}. ${remedy}`;
  });
}

export function notTestedLines(stages: readonly EndedStage[]): string[] {
  const entries = stages.flatMap((stage) =>
    notTestedIn(stage).map((entry, at) => `  ${(at === 0 ? stage.name : '').padEnd(nameWidth)} ${entry}`),
  );
  return entries.length === 0 ? [] : ['', 'Not tested:', ...entries];
}
