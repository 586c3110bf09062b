/** Renders the comparison with the expected failures, in the same words for every report. */
import {
  describeId,
  type Comparison,
  type ObservedFailure,
  type FailureId,
} from '../../check/expected/expected-failures.ts';
import { markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import type { Row as ScreenRow } from './failure-screen.ts';
import { markdownText } from './markdown.ts';

interface Row {
  readonly label: 'new' | 'expected' | 'passed';
  readonly names: string;
  readonly text: string;
}

const idsShown = 3;
const labelWidth = 10;

const hiddenAdvice =
  'An entry without a harm accepts this loss. To accept only stale reads, give it "harm: stale-read".';

const staleAdvice =
  'Listed, but did not fail. Remove the entry if the bug is fixed, or mark it with "flaky: true".';

/** Returns one row for each group of failures that have the same explanation. */
function rowsOf({ expected, unexpected, noLongerFailing }: Comparison): Row[] {
  const rows = (label: Row['label'], groups: ReadonlyMap<string, readonly FailureId[]>): Row[] =>
    [...groups].map(([text, ids]) => ({ label, names: namesOf(ids), text }));
  return [
    ...rows('new', Map.groupBy(unexpected, adviceFor)),
    ...rows(
      'expected',
      Map.groupBy(expected, ({ reason, isHidden }) =>
        isHidden === true ? hiddenAdvice : reason.replaceAll(/\s+/g, ' '),
      ),
    ),
    ...rows(
      'passed',
      Map.groupBy(noLongerFailing, () => staleAdvice),
    ),
  ];
}

function adviceFor({ isCutShort }: ObservedFailure): string {
  return isCutShort === true
    ? 'The rule is listed, but it stopped the test case before its own check. List the test case too.'
    : 'Not listed.';
}

function namesOf(ids: readonly FailureId[]): string {
  const more = ids.length > idsShown ? [`and ${ids.length - idsShown} more`] : [];
  return [...ids.slice(0, idsShown).map(describeId), ...more].join('; ');
}

function titleOf({ file }: Comparison): string {
  return `Compared with ${file}`;
}

/**
 * Returns no lines if there is nothing to report.
 * @param wrap formats a text that follows `head`; by default the text stays on one line
 */
export function comparisonLines(
  comparison: Comparison | undefined,
  wrap = (head: string, text: string): string[] => [head + text],
): string[] {
  const rows = comparison === undefined ? [] : rowsOf(comparison);
  if (comparison === undefined || rows.length === 0) return [];
  return [
    `${titleOf(comparison)}:`,
    ...rows.flatMap(({ label, names, text }) => [
      ...wrap(`  ${label.padEnd(labelWidth)}`, names),
      ...wrap(`  ${''.padEnd(labelWidth)}`, text),
    ]),
  ];
}

/** Returns the comparison as rows of a failure screen. */
export function comparisonRows(comparison: Comparison | undefined): ScreenRow[] {
  const labels = { new: 'new', expected: 'xfail', passed: 'xpass' };
  return (comparison === undefined ? [] : rowsOf(comparison)).map(({ label, names, text }) => [
    labels[label],
    `${names}. ${text}`,
  ]);
}

export function comparisonMarkdown(comparison: Comparison | undefined): string[] {
  const rows = comparison === undefined ? [] : rowsOf(comparison);
  if (comparison === undefined || rows.length === 0) return [];
  return [
    `### ${markdownText(titleOf(comparison))}`,
    rows.map(({ label, names, text }) => `- **${label}**: ${names}. ${markdownText(text)}`).join('\n'),
  ];
}

export const comparisonCss = [
  '.comparison{margin:1.5rem 0}.comparison td{padding:.3rem 1rem .3rem 0;vertical-align:top;overflow-wrap:anywhere}',
  '.comparison td:first-child{width:6rem;color:var(--undecided);font-weight:600;white-space:nowrap}',
  '.comparison .new td:first-child{color:var(--failed)}',
].join('\n');

export function comparisonHtml(comparison: Comparison | undefined): Markup {
  const rows = comparison === undefined ? [] : rowsOf(comparison);
  if (comparison === undefined || rows.length === 0) return nothing;
  const evidence = comparison.expected.map(
    (failure) => markup`<p><b>${describeId(failure)}</b><br><span class="soft">${failure.seen}</span></p>`,
  );
  return stacked([
    markup`<div class="comparison"><h2>${titleOf(comparison)}</h2><table>`,
    ...rows.map(
      ({ label, names, text }) =>
        markup`<tr class="${label}"><td>${label}</td><td>${names}<br><span class="soft">${text}</span></td></tr>`,
    ),
    markup`</table>`,
    ...(evidence.length === 0
      ? []
      : [
          markup`<details><summary>Evidence of the expected failures</summary>${stacked(evidence)}</details>`,
        ]),
    markup`</div>`,
  ]);
}
