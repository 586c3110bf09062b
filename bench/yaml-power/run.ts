/**
 * Runs the reference node's membership and snapshot mutants through a YAML adapter, and natively without message
 * capture. The side `local` is that adapter with `localReads: all`. All sides get the same plan: a short workload, and then the rounds of docs/reference/membership.md.
 *
 *     node --conditions=raft-lab:source bench/yaml-power/run.ts [OPTIONS]
 *
 *     --out DIR      where the results and the runs are stored. An interrupted benchmark resumes from there
 *     --only NAMES   the mutants, or "correct", separated by commas
 *     --sides NAMES  some of native, yaml and local, separated by commas
 *     --seed N       the first seed
 *     --rounds N     the number of seeds for each mutant
 *     --seconds N    starts no further run after this time
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { generatePlan } from '../../lab/formats/plan/generate/generate-plan.ts';
import { allAbilities } from '../../lab/formats/plan/generate/scenarios/source.ts';
import { referenceCommand, referenceNodeDirectory } from '../../lab/hosts/reference-node.ts';

/**
 * The mutants that bench/results/power.md lists as caught, unless they need messages, a joint change or a
 * demotion.
 */
const mutants = [
  ...['promotes-laggards', 'removed-leader-stays', 'installs-without-configuration'],
  ...['begins-with-first-configuration', 'drops-an-increment', 'forgets-snapshot', 'empty-snapshots'],
  ...['snapshot-cut-short', 'applies-before-restoring', 'snapshots-without-sessions'],
  ...['installs-without-restoring', 'restores-lazily', 'overflows-compaction', 'distrusts-records'],
  ...['frees-batches-early', 'installs-blanks'],
];
const sides = ['native', 'yaml', 'local'] as const;
const correctRuns = 10;
const ratioMin = 0.8;

const { values: options } = parseArgs({
  options: {
    out: { type: 'string', default: 'store/yaml-power' },
    only: { type: 'string' },
    sides: { type: 'string' },
    seed: { type: 'string', default: '8001' },
    rounds: { type: 'string', default: '1' },
    seconds: { type: 'string', default: 'Infinity' },
  },
});

interface Job {
  readonly node: string;
  readonly side: (typeof sides)[number];
  readonly seed: number;
}
type Result = Job & { readonly exitCode: number | null };

const nameOf = ({ node, side, seed }: Job): string => `${node}-${side}-${seed}`;
const programs = await referenceNodeDirectory();

function measure(job: Job): Result {
  const { node, side, seed } = job;
  const abilities = { ...allAbilities, contract: false, capture: false, learners: false, rejoin: false };
  const kinds = ['membership', 'fall-behind'] as const;
  const generated = generatePlan({
    seed,
    nodes: 3,
    durationMs: 6_000,
    rate: 400,
    workload: 'mixed',
    kinds: ['kill'],
    storeRounds: { kinds },
    requiredKinds: kinds,
    changesJointly: false,
    abilities,
  });
  const scenarios = generated.scenarios?.filter(({ isCore }) => isCore);
  const out = join(options.out, nameOf(job));
  const plan = join(out, 'plan.json');
  mkdirSync(out, { recursive: true });
  writeFileSync(plan, JSON.stringify({ ...generated, scenarios }));
  const argv = referenceCommand(process.execPath, programs, node === 'correct' ? undefined : node);
  const yaml = readFileSync(join(import.meta.dirname, 'reference.yaml'), 'utf8');
  writeFileSync(join(out, 'adapter.yaml'), side === 'local' ? `${yaml}localReads: all\n` : yaml);
  const adapter = side === 'native' ? [] : ['--adapter', join(out, 'adapter.yaml')];
  const { status, stdout, stderr } = spawnSync(
    join(import.meta.dirname, '../../raft-lab'),
    [
      'test',
      '--cmd',
      argv.map((word) => `"${word}"`).join(' '),
      ...adapter,
      '--plan',
      plan,
      '--no-shrink',
      '--out',
      out,
    ],
    { encoding: 'utf8' },
  );
  writeFileSync(join(out, 'output.txt'), stderr + stdout);
  return { ...job, exitCode: status };
}

const seeds = (length: number): number[] => Array.from({ length }, (_, at) => Number(options.seed) + at);
const jobs = [
  ...seeds(correctRuns).map((seed): Job => ({ node: 'correct', side: 'yaml', seed })),
  ...seeds(Number(options.rounds)).flatMap((seed) =>
    mutants.flatMap((node) => sides.map((side) => ({ node, side, seed }))),
  ),
]
  .filter(({ node }) => options.only?.split(',').includes(node) ?? true)
  .filter(({ side }) => options.sides?.split(',').includes(side) ?? true);

const file = join(options.out, 'results.jsonl');
mkdirSync(options.out, { recursive: true });
appendFileSync(file, '');
const results = readFileSync(file, 'utf8')
  .split('\n')
  .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as Result]));
for (const job of jobs) {
  if (performance.now() > Number(options.seconds) * 1_000) break;
  if (results.some((result) => nameOf(result) === nameOf(job))) continue;
  results.push(measure(job));
  appendFileSync(file, `${JSON.stringify(results.at(-1))}\n`);
}

const exitCodes = (nodes: readonly string[], side: Job['side']): Result['exitCode'][] =>
  results.filter((run) => nodes.includes(run.node) && run.side === side).map((run) => run.exitCode);
const caught = (side: Job['side']): number =>
  exitCodes(mutants, side).filter((code) => code === 1 || code === 2).length;
const passed = exitCodes(['correct'], 'yaml').filter((code) => code === 0).length;
console.table(
  [...new Set(results.map(({ node }) => node))].map((node) => ({
    node,
    ...Object.fromEntries(sides.map((side) => [`${side} exit codes`, exitCodes([node], side).join(' ')])),
  })),
);
process.stdout.write(
  `Caught: ${caught('yaml')} through YAML, ${caught('local')} with local reads, ${caught('native')} natively. The correct node passed ${passed} of ${correctRuns} runs.\n`,
);
if (caught('yaml') < ratioMin * caught('native') || passed < correctRuns) process.exitCode = 1;
