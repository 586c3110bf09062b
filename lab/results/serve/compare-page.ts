/** Two judged runs side by side. */
import { describeSkip } from '../../support/check-outcome.ts';
import { escaped } from '../../support/escape.ts';
import { badge } from './outcome.ts';
import { servedPage } from './page-shell.ts';
import { skipsOf, type ResultsExcerpt } from './stored-runs.ts';

export interface JudgedRun {
  readonly id: string;
  readonly results: ResultsExcerpt;
}

/** A row: its name, and the HTML of both cells. */
type Row = readonly [name: string, one: string, other: string];

export function comparePage(one: JudgedRun, other: JudgedRun): string {
  const isSame = ([, a, b]: Row): boolean => a === b;
  const rows = rowsOf(one.results, other.results);
  const head = ({ id }: JudgedRun) =>
    `<th><a href="/runs/${encodeURIComponent(id)}/">${escaped(id)}</a></th>`;
  const drawn = ([name, a, b]: Row) => `<tr><th>${escaped(name)}</th><td>${a}</td><td>${b}</td></tr>`;
  const table = (caption: string, some: readonly Row[]) =>
    some.length === 0
      ? ''
      : `<h2>${caption}</h2><table class="compared"><thead><tr><td></td>${head(one)}${head(other)}</tr></thead><tbody>${some.map(drawn).join('')}</tbody></table>`;
  return servedPage('Two runs', [
    '<header class="row"><h1>Two runs</h1><a href="/">All runs</a></header>',
    '<main>',
    table(
      'In this they differ',
      rows.filter((row) => !isSame(row)),
    ),
    table('In this they are the same', rows.filter(isSame)),
    '</main>',
  ]);
}

function rowsOf(one: ResultsExcerpt, other: ResultsExcerpt): Row[] {
  const row = (name: string, of: (results: ResultsExcerpt) => string | number): Row => [
    name,
    escaped(String(of(one))),
    escaped(String(of(other))),
  ];
  const properties = namesIn(one, other, (results) =>
    [...results.properties, ...skipsOf(results)].map(({ name }) => name),
  );
  const kinds = namesIn(one, other, ({ latencyMs }) => Object.keys(latencyMs));
  const faults = namesIn(one, other, ({ plan }) => Object.keys(plan.faults));
  return [
    ['verdict', badge({ kind: 'judged', results: one }), badge({ kind: 'judged', results: other })],
    ...properties.map((name): Row => [name, propertyOf(one, name), propertyOf(other, name)]),
    row('node', ({ node }) => node),
    row('cluster', ({ cluster, nodes }) => `${nodes} × ${cluster}`),
    row('seed', ({ seed }) => seed),
    row('length', ({ durationsMs }) => `${Math.round(durationsMs.run / 1_000)} s`),
    ...faults.map((name) => row(`planned faults: ${name}`, ({ plan }) => plan.faults[name] ?? 0)),
    row('answers a second', ({ okPerSecond }) => okPerSecond),
    row('ok, refused, unknown', ({ operations: { ok, fail, info } }) => `${ok}, ${fail}, ${info}`),
    ...kinds.map((name) => row(`${name}, median / 99 %`, ({ latencyMs }) => latencyWords(latencyMs[name]))),
  ];
}

function namesIn(
  one: ResultsExcerpt,
  other: ResultsExcerpt,
  of: (results: ResultsExcerpt) => readonly string[],
): string[] {
  return [...new Set([...of(one), ...of(other)])];
}

/** The evidence belongs to the run, so two failures of one property differ. */
function propertyOf(results: ResultsExcerpt, wanted: string): string {
  const skip = skipsOf(results).find(({ name }) => name === wanted);
  if (skip !== undefined) return `<b>skipped</b> ${escaped(describeSkip(skip))}`;
  const property = results.properties.find(({ name }) => name === wanted);
  if (property === undefined) return '–';
  const [first] = property.evidence;
  const says = property.verdict === 'pass' || first === undefined ? '' : ` ${escaped(first.summary)}`;
  return `<b class="word ${property.verdict}">${property.verdict}</b>${says}`;
}

function latencyWords(latency: ResultsExcerpt['latencyMs'][string] | undefined): string {
  return latency === undefined ? 'none' : `${latency.p50.toFixed(1)} / ${latency.p99.toFixed(1)} ms`;
}
