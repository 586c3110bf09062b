/** All answers as a page: for each broken rule the conversation that shows it, drawn and in words. */
import { describeExamined } from '../../support/check-outcome.ts';
import { diagramCss } from '../../results/diagram/colours.ts';
import { renderKey, keyCss } from '../../results/diagram/key.ts';
import { escaped } from '../../support/escape.ts';
import { htmlPage } from '../../results/report/html-page.ts';
import { failedCases, exitCodeOf, type FuzzSummary } from '../runner/suite-result.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import { describeCaseFailure, describeFuzzFailure, type FailureDescription } from './describe-failure.ts';
import type { TestResult } from '../runner/test-result.ts';
import { renderSequenceDiagram } from './sequence-diagram.ts';
import { diskStepsName, renderConversation, stepsName } from './render-results.ts';
import { skippedCases, type SkippedCases } from '../runner/skipped-cases.ts';

const css = [
  'main{max-width:60rem;margin:auto;padding:1rem}',
  'h1{font-size:1.5rem}h2{font-size:1.1rem;margin:0}',
  'section{border:1px solid var(--line);border-left:4px solid var(--failed);border-radius:6px;padding:1rem;margin:1rem 0;overflow-x:auto}',
  'dl{display:grid;grid-template-columns:max-content 1fr;gap:.2rem 1rem}dt{color:var(--soft)}dd{margin:0}',
  'pre{font-size:12px;overflow-x:auto}table{border-collapse:collapse;width:100%}td{padding:.15rem .6rem .15rem 0;vertical-align:top}',
  'section.skip{border-left-color:var(--undecided)}.open{color:var(--undecided);font-weight:600;white-space:nowrap}',
  '.broken{color:var(--failed)}svg{max-width:100%;height:auto}',
].join('\n');

export function resultsPage(answers: readonly TestResult[], node: string, drawn?: FuzzSummary): string {
  const broken = failedCases(answers);
  const failure = drawn?.failure;
  const mistakes = [
    ...broken.map(describeCaseFailure),
    ...(failure === undefined ? [] : [describeFuzzFailure(failure)]),
  ];
  const kept = answers.filter(({ outcome }) => outcome === 'passed').length;
  const skips = [...skippedCases(answers), ...skippedSteps(drawn)];
  return htmlPage(`Rules of Raft: ${node}`, [diagramCss, keyCss, css].join('\n'), [
    '<main>',
    `<h1>${headlineOf(answers, drawn, skips)}</h1>`,
    `<p class="soft">${escaped(node)}: one real node, whose peers the lab played. ${kept} of ${answers.length} test cases passed.</p>`,
    ...(drawn !== undefined && 'examined' in drawn
      ? [
          `<p class="soft">Drawn steps showed no mistake ${drawn.passed} times (${describeExamined(drawn.examined)}).</p>`,
        ]
      : []),
    ...(mistakes.length === 0 ? [] : [renderKey('en', ['messages'])]),
    ...mistakes.map(section),
    ...skips.map(skipSection),
    '<table>',
    ...answers.map(row),
    '</table>',
    '</main>',
  ]);
}

function skippedSteps(drawn: FuzzSummary | undefined): readonly SkippedCases[] {
  if (drawn === undefined || drawn.failure !== undefined) return [];
  return [
    ...('skipped' in drawn ? [{ names: [stepsName], skipped: drawn.skipped }] : []),
    ...(drawn.skippedDiskSteps === undefined
      ? []
      : [{ names: [diskStepsName], skipped: drawn.skippedDiskSteps }]),
  ];
}

function headlineOf(
  answers: readonly TestResult[],
  drawn: FuzzSummary | undefined,
  skips: readonly SkippedCases[],
): string {
  const broken = failedCases(answers).length;
  if (broken > 0) return `${broken} ${broken === 1 ? 'question shows' : 'questions show'} a broken rule`;
  if (drawn?.failure !== undefined) return 'Drawn steps show a mistake';
  if (exitCodeOf(answers, drawn) !== 0) return 'Undecided: no violation was seen, but test cases did not run';
  const skipped = skips.flatMap(({ names }) => names).length;
  return skipped === 0 ? 'Every rule that was asked is kept' : `No violation was seen; ${skipped} skipped`;
}

function skipSection({ names, skipped: { reason, remedy } }: SkippedCases): string {
  const rows = Object.entries({ reason, remedy, cases: names.join(', ') });
  return `<section class="skip"><h2>${names.length} skipped</h2>${definitions(rows)}</section>`;
}

function definitions(rows: FailureDescription['rows']): string {
  return `<dl>${rows.map(([label, text]) => `<dt>${label}</dt><dd>${escaped(text)}</dd>`).join('')}</dl>`;
}

function row(answer: TestResult): string {
  const { name, source, says } = answer.testCase;
  const [style, word, detail] = cellsOf(answer);
  return `<tr><td class="${style}">${word}</td><td class="soft">${escaped(source)}</td><td>${escaped(says)}<br><small class="soft">${escaped(`${name}: ${detail}`)}</small></td></tr>`;
}

function cellsOf(answer: TestResult): readonly [style: string, word: string, detail: string] {
  switch (answer.outcome) {
    case 'passed':
      return ['soft', 'ok', `examined ${describeExamined(answer.examined)}`];
    case 'failed':
      return ['broken', answer.testCase.isAdvice === true ? 'hint' : 'failed', answer.seen];
    case 'inconclusive':
      return ['open', 'not set up', describeInconclusive(answer)];
    case 'skipped':
      return ['open', 'skipped', answer.skipped.reason];
  }
}

function section({ name, says, rows, transcript }: FailureDescription): string {
  return [
    `<section id="${name}"><h2>${escaped(says)}</h2>`,
    definitions(rows),
    renderSequenceDiagram(transcript, 'failed'),
    `<pre>${escaped(renderConversation(transcript).join('\n'))}</pre></section>`,
  ].join('\n');
}
