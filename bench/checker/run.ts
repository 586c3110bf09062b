/**
 * Benchmarks our checker against others on the same histories, and compares their verdicts. Each checker runs in
 * a fresh process for each history.
 *
 *     node --conditions=raft-lab:source bench/checker/run.ts [--seeds 3] [--scale 1] [--seconds 10] [--tries 1] [--families ABC] [--out DIRECTORY]
 *
 * Requires Go 1.27 for Porcupine and etcd's model. `--scale` multiplies the history length:
 * 0.05 gives a quick trial. `--seconds` lowers the time limit of the other checkers. `--tries 3` takes the
 * fastest of three processes per checker, for a busy machine. Writes checker.json and checker.md, and keeps
 * the existing rows of families that were not run.
 */
import { createWriteStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { home, machine, run, temporaryDirectory, writeResults } from '../support/session.ts';
import { type Cell, families } from './cells.ts';
import { lineOf } from './history-file.ts';
import { forBothSides } from './objects.ts';
import { describeRow, page, type Row, summarize } from './report.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '3' },
    scale: { type: 'string', default: '1' },
    seconds: { type: 'string', default: 'Infinity' },
    tries: { type: 'string', default: '1' },
    families: { type: 'string', default: Object.keys(families).join('') },
    out: { type: 'string', default: join(home, 'bench', 'results') },
  },
});
const scale = Number(values.scale);
const peerMegabytes = 6_000;
const directory = temporaryDirectory('bench-checker');

/** Runs the command `--tries` times, and returns the fastest result. */
function best<Measurement>(
  command: string,
  argv: readonly string[],
  msOf: (measurement: Measurement) => number,
): Measurement {
  const measurements = Array.from(
    { length: Number(values.tries) },
    () => JSON.parse(run(command, argv)) as Measurement,
  );
  return measurements.reduce((a, b) => (msOf(b) < msOf(a) ? b : a));
}

async function measure(family: string, cell: Cell, seed: number): Promise<Row> {
  const { peer = 'porcupine', peerSeconds = 10 } = families[family] ?? {};
  const { object, clients, infoPercent: info = 0, detail } = cell;
  const both = forBothSides(object, cell.history(seed, scale));
  const [ourFile, theirFile] = [join(directory, 'ours.jsonl'), join(directory, 'theirs.txt')];
  await pipeline(
    both.values().map(({ operation }) => `${lineOf(operation)}\n`),
    createWriteStream(ourFile),
  );
  await pipeline(
    both.values().map(({ line }) => `${line}\n`),
    createWriteStream(theirFile),
  );
  const ourArguments = ['--conditions=raft-lab:source', 'bench/checker/ours.ts', object, ourFile];
  const ours = best<Row['ours']>(process.execPath, ourArguments, ({ msWarm }) => msWarm);
  const limits = [Math.min(peerSeconds, Number(values.seconds)), peerMegabytes].map(String);
  const theirs = best<Row['theirs']>(join(directory, peer), [object, ...limits, theirFile], ({ ms }) => ms);
  const { verdict } = ours;
  // There is no ratio if a check was undecided, or too fast for the clock's resolution.
  const hasRatio = verdict !== 'undecided' && theirs.verdict !== 'undecided' && theirs.ms > 0;
  const ratio = hasRatio ? theirs.ms / ours.msWarm : null;
  return { family, n: both.length, clients, info, detail, seed, verdict, peer, theirs, ours, ratio };
}

/** Returns the stored rows of the families that this run does not measure. */
function rowsBefore(): readonly Row[] {
  const file = join(values.out, 'checker.json');
  if (!existsSync(file)) return [];
  const { cells } = JSON.parse(readFileSync(file, 'utf8')) as { readonly cells: readonly Row[] };
  return cells.filter(({ family }) => !values.families.includes(family));
}

function report(rows: readonly Row[], about: object): void {
  const summary = summarize([...rowsBefore(), ...rows].sort((a, b) => a.family.localeCompare(b.family)));
  writeResults(join(values.out, 'checker.json'), { machine: about, scale, ...summary });
  writeFileSync(join(values.out, 'checker.md'), page(summary, about));
  console.table(summary.families);
  console.log(
    `geometric mean ${summary.geometricMean?.toFixed(1)}, smallest ratio ${summary.smallestRatio?.toFixed(2)}, undecided ${summary.undecided}`,
  );
}

const about = { ...machine, go: run('go', ['version']).trim().split(' ')[2], loadBefore: loadavg()[0] };
const chosen = Object.entries(families).filter(([family]) => values.families.includes(family));
for (const peer of new Set(chosen.map(([, { peer = 'porcupine' }]) => peer)))
  run('go', ['build', '-C', `bench/peers/${peer}`, '-o', join(directory, peer), '.']);
const cells = chosen.flatMap(([family, its]) =>
  its.cells().map((cell) => ({ family, cell, rows: [] as Row[] })),
);
// Report after each seed, so that an interrupted run still leaves results.
for (let seed = 1; seed <= Number(values.seeds); seed++) {
  for (const { family, cell, rows } of cells) {
    if (seed > 1 && cell.isRecorded === true) continue;
    const row = await measure(family, cell, seed);
    console.log(describeRow(row));
    if (row.ratio !== null && row.theirs.verdict !== row.ours.verdict) {
      throw new Error('The verdicts differ, so one of the two checkers has a bug.');
    }
    rows.push(row);
  }
  report(
    cells.flatMap(({ rows }) => rows),
    { ...about, loadAfter: loadavg()[0] },
  );
}
