/**
 * Summarizes the results (speed ratios, their geometric means, growth exponents) as data and as Markdown
 * tables.
 */
import { families, type Peer } from './cells.ts';

/** One checker's result for one history. */
interface Measurement {
  readonly verdict: string;
  readonly msCold: number;
  readonly rssMb: number;
}

export interface Row {
  readonly family: string;
  readonly n: number;
  readonly clients: number;
  /** The percentage of operations with an unknown outcome. */
  readonly info: number;
  readonly detail?: string | undefined;
  readonly seed: number;
  readonly verdict: string;
  readonly peer: Peer;
  /** The other checker's result. `ms` is its fastest round, and `reason` explains an undecided verdict. */
  readonly theirs: Measurement & { readonly ms: number; readonly reason?: string };
  readonly ours: Measurement & { readonly msWarm: number };
  /** The other checker's time divided by ours, both after warm-up; null if either checker was undecided. */
  readonly ratio: number | null;
}

export function summarize(rows: readonly Row[]) {
  const byFamily = Map.groupBy(rows, ({ family }) => family);
  const { geometricMean, smallestRatio, undecidedByUs } = summarizeFamily(rows);
  const summaries = Object.fromEntries(
    [...byFamily].map(([family, familyRows]) => [family, summarizeFamily(familyRows)]),
  );
  return { families: summaries, cells: rows, geometricMean, smallestRatio, undecided: undecidedByUs };
}

function summarizeFamily(rows: readonly Row[]) {
  const ratios = rows.flatMap(({ ratio }) => ratio ?? []);
  const ours = rows.flatMap(({ n, ours }) => (ours.verdict === 'undecided' ? [] : { n, ms: ours.msWarm }));
  const theirs = rows.flatMap(({ n, theirs }) =>
    theirs.verdict === 'undecided' ? [] : { n, ms: theirs.ms },
  );
  return {
    geometricMean: ratios.length === 0 ? null : Math.exp(mean(ratios.map(Math.log))),
    smallestRatio: ratios.length === 0 ? null : Math.min(...ratios),
    growth: growth(ours),
    theirGrowth: growth(theirs),
    cells: rows.length,
    undecidedByUs: rows.length - ours.length,
    undecidedByThem: rows.length - theirs.length,
  };
}

/**
 * Estimates the exponent k in time ≈ length^k, as the least-squares slope on a log-log scale. Returns null if
 * all histories have about the same length.
 */
function growth(times: readonly { readonly n: number; readonly ms: number }[]): number | null {
  const measured = times.filter(({ n, ms }) => n > 0 && ms > 0);
  if (new Set(measured.map(({ n }) => Math.round(Math.log2(n)))).size < 2) return null;
  const middle = mean(measured.map(({ n }) => Math.log(n)));
  const points = measured.map(({ n, ms }) => ({ x: Math.log(n) - middle, y: Math.log(ms) }));
  return mean(points.map(({ x, y }) => x * y)) / mean(points.map(({ x }) => x * x));
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, each) => sum + each, 0) / values.length;
}

/** Formats a row as one line of progress output. */
export function describeRow(row: Row): string {
  return rowColumns.map(([head, cell]) => `${head} ${cell(row)}`.trim()).join(', ');
}

/** Formats the summary as a Markdown page. */
export function page(summary: ReturnType<typeof summarize>, machine: object): string {
  return [
    '# The checker compared with others',
    '',
    'Written by `make bench-checker`, which builds [Porcupine](https://github.com/anishathalye/porcupine). A ratio is their best time divided by our best time, each after warming up in a fresh process. There is none if one of the two is undecided.',
    'Growth is the exponent of time over length. Memory is the peak of the process after one check, the history and the runtime included.',
    '',
    `Last measured on: ${JSON.stringify(machine)}. A run of some families keeps the rows of the others.`,
    '',
    ...tableOf(familyColumns, Object.entries(summary.families)),
    '',
    `All rows: geometric mean ${number(summary.geometricMean)}, smallest ratio ${number(summary.smallestRatio)}, undecided ${summary.undecided}.`,
    '',
    ...tableOf(rowColumns, summary.cells),
    '',
  ].join('\n');
}

/** Each column has a header, and a function that returns its cell for a row. */
type Columns<Row> = readonly (readonly [head: string, cell: (row: Row) => string | number])[];

const familyColumns: Columns<readonly [name: string, family: ReturnType<typeof summarizeFamily>]> = [
  ['family', ([name]) => name],
  ['', ([name]) => families[name]?.title ?? ''],
  ['geometric mean', ([, each]) => number(each.geometricMean)],
  ['smallest ratio', ([, each]) => number(each.smallestRatio)],
  ['growth', ([, each]) => number(each.growth)],
  ['theirs', ([, each]) => number(each.theirGrowth)],
  ['rows', ([, each]) => each.cells],
  ['undecided', ([, each]) => each.undecidedByUs],
  ['theirs', ([, each]) => each.undecidedByThem],
];

const rowColumns: Columns<Row> = [
  ['family', ({ family }) => family],
  ['operations', ({ n }) => n],
  ['clients', ({ clients }) => clients],
  ['unknown', ({ info }) => `${info} %`],
  ['', ({ detail = '' }) => detail],
  ['seed', ({ seed }) => seed],
  ['verdict', ({ verdict }) => verdict],
  ['ours', ({ ours }) => time(ours.msWarm)],
  ['cold', ({ ours }) => time(ours.msCold)],
  ['memory', ({ ours }) => megabytes(ours.rssMb)],
  [
    'theirs',
    ({ theirs: { verdict, reason = '', ms } }) =>
      verdict === 'undecided' ? `undecided (${reason})` : time(ms),
  ],
  ['cold', ({ theirs }) => time(theirs.msCold)],
  ['memory', ({ theirs }) => megabytes(theirs.rssMb)],
  ['ratio', ({ ratio }) => number(ratio)],
];

function tableOf<Row>(columns: Columns<Row>, rows: readonly Row[]): string[] {
  const line = (cells: readonly (string | number)[]) => `| ${cells.join(' | ')} |`;
  const body = rows.map((row) => line(columns.map(([, cell]) => cell(row))));
  return [line(columns.map(([head]) => head)), line(columns.map(() => '---')), ...body];
}

function time(ms: number): string {
  return ms >= 10_000 ? `${(ms / 1_000).toFixed(1)} s` : `${ms.toPrecision(3)} ms`;
}

function number(value: number | null): string {
  return value === null ? '–' : value.toPrecision(3);
}

function megabytes(value: number): string {
  return `${Math.round(value)} MB`;
}
