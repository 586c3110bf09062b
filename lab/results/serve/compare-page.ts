/** The page that compares the results of two runs side by side. */
import { describeSkip } from '../../support/check-outcome.ts';
import { markup, nothing, type Markup } from '../../support/escape.ts';
import { stateBadge } from './outcome.ts';
import { servedPage } from './served-page.ts';
import type { ResultsExcerpt } from './stored-runs.ts';

export interface ComparedRun {
  readonly id: string;
  readonly results: ResultsExcerpt;
}

/** A table row: its heading, and the HTML of the cell for each run. */
type Row = readonly [name: string, first: Markup, second: Markup];

export function comparePage(first: ComparedRun, second: ComparedRun): string {
  const isSame = ([, a, b]: Row): boolean => a.text === b.text;
  const rows = rowsOf(first.results, second.results);
  const head = ({ id }: ComparedRun) => markup`<th><a href="runs/${encodeURIComponent(id)}/">${id}</a></th>`;
  const renderRow = ([name, a, b]: Row) => markup`<tr><th>${name}</th><td>${a}</td><td>${b}</td></tr>`;
  const table = (caption: string, some: readonly Row[]) =>
    some.length === 0
      ? nothing
      : markup`<h2>${caption}</h2><table class="compared"><thead><tr><td></td>${head(first)}${head(second)}</tr></thead><tbody>${some.map(renderRow)}</tbody></table>`;
  return servedPage({
    title: 'Compare runs',
    body: [
      markup`<main>`,
      table(
        'Differences',
        rows.filter((row) => !isSame(row)),
      ),
      table('Same in both runs', rows.filter(isSame)),
      markup`</main>`,
    ],
  });
}

function rowsOf(first: ResultsExcerpt, second: ResultsExcerpt): Row[] {
  const row = (name: string, of: (results: ResultsExcerpt) => string | number): Row => [
    name,
    markup`${of(first)}`,
    markup`${of(second)}`,
  ];
  const properties = namesIn(first, second, (results) =>
    [...results.properties, ...results.skipped].map(({ name }) => name),
  );
  const kinds = namesIn(first, second, ({ latencyMs }) => Object.keys(latencyMs));
  const faults = namesIn(first, second, ({ plan }) => Object.keys(plan.faults));
  return [
    [
      'verdict',
      stateBadge({ kind: 'judged', results: first }),
      stateBadge({ kind: 'judged', results: second }),
    ],
    ...properties.map((name): Row => [name, propertyOf(first, name), propertyOf(second, name)]),
    row('node', ({ node }) => node),
    row('cluster', ({ cluster, nodes }) => `${nodes} × ${cluster}`),
    row('seed', ({ seed }) => seed),
    row('duration', ({ durationsMs }) => `${Math.round(durationsMs.run / 1_000)} s`),
    ...faults.map((name) => row(`planned faults: ${name}`, ({ plan }) => plan.faults[name] ?? 0)),
    row('ok requests per second', ({ okPerSecond }) => okPerSecond),
    row('ok, refused, unknown', ({ operations: { ok, fail, info } }) => `${ok}, ${fail}, ${info}`),
    ...kinds.map((name) => row(`${name}, median / 99 %`, ({ latencyMs }) => formatLatency(latencyMs[name]))),
  ];
}

function namesIn(
  first: ResultsExcerpt,
  second: ResultsExcerpt,
  of: (results: ResultsExcerpt) => readonly string[],
): string[] {
  return [...new Set([...of(first), ...of(second)])];
}

/**
 * Renders a property's result as a table cell. The cell includes the evidence, so that two runs which failed
 * the same property for different reasons do not look identical.
 */
function propertyOf(results: ResultsExcerpt, wanted: string): Markup {
  const skip = results.skipped.find(({ name }) => name === wanted);
  if (skip !== undefined) return markup`<b>skipped</b> ${describeSkip(skip)}`;
  const property = results.properties.find(({ name }) => name === wanted);
  if (property === undefined) return markup`–`;
  const [first] = property.evidence;
  const summary = property.verdict === 'pass' || first === undefined ? '' : ` ${first.summary}`;
  return markup`<b class="word ${property.verdict}">${property.verdict}</b>${summary}`;
}

function formatLatency(latency: ResultsExcerpt['latencyMs'][string] | undefined): string {
  return latency === undefined ? 'none' : `${latency.p50.toFixed(1)} / ${latency.p99.toFixed(1)} ms`;
}
