/**
 * Measures the checker beside others: the same histories, a fresh process for each side and history, verdicts
 * compared.
 *
 *     node --conditions=raft-lab:source bench/checker/run.ts [--seeds 3] [--scale 1] [--seconds 10] [--tries 1] [--families ABC] [--out DIRECTORY]
 *
 * Needs Go 1.23 or newer for Porcupine, 1.26 for etcd's model, and git and g++ 12 for fastlin and fptlin (`FASTLIN=FOLDER`
 * and `FPTLIN=FOLDER` if their sources are here already). `--scale 0.05` tries it out on small
 * histories, `--scale 10` has ten times the operations; `--seconds` limits the peer to less than each cell allows it, and `--tries 3` takes the best of
 * three processes of either side, for a busy machine. Leaves checker.json and checker.md; families that are left out keep their rows.
 */
import { createWriteStream, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { home, machine, run, temporaryDirectory, writeResults } from '../session.ts';
import { type Cell, families, type Peer } from './cells.ts';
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

/** Checkers in C++, which have no package. */
const sources = {
  fastlin: { commit: 'cabc1d10eecf618d848376c853d49cfb45df7a19', standard: 'c++20' },
  fptlin: { commit: '271f0e2fe3dbb96282fa73afc6327fc3c99c93d9', standard: 'c++23' },
} as const;

/** Leaves the program in `directory`, under the peer's name. */
function build(peer: Peer): void {
  const program = join(directory, peer);
  if (peer === 'porcupine' || peer === 'etcd') {
    run('go', ['build', '-C', `bench/peers/${peer}`, '-o', program, '.']);
    return;
  }
  const { commit, standard } = sources[peer];
  let folder = process.env[peer.toUpperCase()];
  if (folder === undefined) {
    folder = `${program}-source`;
    run('git', ['clone', '--quiet', `https://github.com/solarrabbit99/${peer}`, folder]);
    run('git', ['-C', folder, 'checkout', '--quiet', commit]);
  }
  const adapter = `bench/peers/containers/${peer}.cpp`;
  run('g++', ['-O3', `-std=${standard}`, '-I', join(folder, 'include'), adapter, '-o', program]);
}

/** The answer of the fastest of several processes. */
function best<Answer>(command: string, argv: readonly string[], msOf: (answer: Answer) => number): Answer {
  const answers = Array.from(
    { length: Number(values.tries) },
    () => JSON.parse(run(command, argv)) as Answer,
  );
  return answers.reduce((a, b) => (msOf(b) < msOf(a) ? b : a));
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
  // An undecided check has no time, nor has one that is over before the clock moves: they have no ratio.
  const hasRatio = verdict !== 'undecided' && theirs.verdict !== 'undecided' && theirs.ms > 0;
  const ratio = hasRatio ? theirs.ms / ours.msWarm : null;
  return { family, n: both.length, clients, info, detail, seed, verdict, peer, theirs, ours, ratio };
}

/** The rows of families that are not measured now stay in the table. */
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
for (const peer of new Set(chosen.map(([, { peer = 'porcupine' }]) => peer))) build(peer);
const cells = chosen.flatMap(([family, its]) =>
  its.cells().map((cell) => ({ family, cell, rows: [] as Row[] })),
);
// Seed by seed, so that a run that is stopped leaves its results.
for (let seed = 1; seed <= Number(values.seeds); seed++) {
  for (const { family, cell, rows } of cells) {
    if (seed > 1 && cell.isRecorded === true) continue;
    const row = await measure(family, cell, seed);
    console.log(describeRow(row));
    if (row.ratio !== null && row.theirs.verdict !== row.ours.verdict) {
      throw new Error('The verdicts differ: one of the two is wrong.');
    }
    rows.push(row);
  }
  report(
    cells.flatMap(({ rows }) => rows),
    { ...about, loadAfter: loadavg()[0] },
  );
}
