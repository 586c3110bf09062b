/** The hidden alias `sim`: validates its released flags, and passes them to a stage. */
import { availableParallelism } from 'node:os';
import { Option, type Command } from 'commander';
import { describeNode, nodeSpec, optionsOf, type NodeSpec } from '../../cluster/node-spec.ts';
import { seedMax } from '../../support/seed-max.ts';
import { findNode } from '../../prepare/find-node.ts';
import { simDefaults } from '../../sim/sim-plan.ts';
import { usage } from '../../support/lab-error.ts';
import { durationOption, environmentEntry, numberOption, rateOption, timeOption } from '../option-values.ts';
import { nemesisList } from '../nemesis-option.ts';
import { verboseOption } from '../print-failure.ts';
import type { SimCommandOptions } from './sim-options.ts';

export function defineSim(command: Command, finish: (exitCode: number) => void): void {
  command
    .argument('[folder]', "a folder with a raft.go for MIT's course or TinyKV (default: this folder)")
    .addOption(numberOption('--seeds <count>', 'number of runs', [1, 10_000_000], 100))
    .addOption(numberOption('--first-seed <number>', 'the seed of the first run', [0, seedMax], 1))
    .addOption(numberOption('--seed <number>', 'run only this seed, and write its report', [0, seedMax]))
    .option('--reference', "test the lab's reference node, even if this folder has a node")
    .option('--mutant <name>', 'test the reference node with this deliberate bug (bench/results/mutants.md)')
    .option(
      '--variant <names>',
      'test the reference node with these legal behaviours (docs/evidence/variants.md)',
    )
    .option(
      '--black-box',
      'search as verify does, without checking the internal state of the reference node; takes --for, --nemesis, --plan and --no-shrink',
      false,
    )
    .option('--mutants', 'run every mutant until it is caught, with at most --seeds seeds', false)
    .option(
      '--resume',
      'with --mutants, --power or --variants: keep the earlier results, and run only the rest',
      false,
    )
    .option('--power', 'measure which mutants a default black-box run catches, with --seeds runs each', false)
    .option('--rules', 'run the conformance tests in virtual time (docs/reference/conformance.md)', false)
    .option(
      '--variants',
      'run the conformance tests against --seeds random combinations of variants, or against --variant',
      false,
    )
    .addOption(
      numberOption(
        '--sample <count>',
        'with --variants: run only this many test cases for each seed, in rotation',
        [1, 10_000],
      ),
    )
    .option('--only <name>', 'with --rules, for your raft.go: run only this test case')
    .option(
      '--mine',
      'search --seeds runs for faults that make the bug of --mutant visible to clients',
      false,
    )
    .option('--table <file>', 'write the results of --mutants, --power or --rules as a Markdown page')
    .option('--figures <file>', 'write the results of --mutants, --power or --rules as JSON')
    .addOption(numberOption('--nodes <count>', 'number of nodes', [1, 9], simDefaults.nodes))
    .addOption(timeOption('duration of the workload and faults, in virtual time', simDefaults.durationMs, 1))
    .addOption(rateOption(10_000, simDefaults.rate))
    .addOption(
      numberOption('--workers <count>', 'number of threads', [1, 256]).default(
        Math.max(1, availableParallelism()),
        'one per CPU',
      ),
    )
    .option('--out <directory>', 'where results are stored', 'store')
    .option('--json', 'print the results on standard output, and progress on standard error', false)
    .addOption(verboseOption())
    .optionsGroup(courseGroup)
    .option('--course <folder>', 'search for a seed that makes the raft.go in this folder fail')
    .addOption(durationOption('--for', 'how long to search (default: 60s, unless --seeds is given)'))
    .addOption(new Option('--nemesis <kinds>', 'the faults, as for raft-lab test').argParser(nemesisList))
    .option('--plan <file>', 'run this plan once instead of searching')
    .addOption(
      new Option(
        '--reliable',
        'with --plan: no stalls, and no faults but those of the plan, as in grading',
      ).implies({ stalls: false }),
    )
    .option('--hint <file>', 'a file that explains your RPC fields, if the lab cannot infer them')
    .addOption(
      new Option('--env <name=value>', 'an environment variable for your code; can be repeated')
        .argParser(environmentEntry)
        .default({}, 'none'),
    )
    .option('--go-test <pattern>', "run the course's own tests that match, such as 3C, with each seed")
    .option('--no-stalls', 'never hold a goroutine')
    .option('--no-shrink', 'do not search for the faults and stalls that a failure needs')
    .action(async (folder: string | undefined, options: SimCommandOptions) =>
      finish(await sim(folder, options, command)),
    );
  for (const option of command.options) if (maintainerFlags.includes(option.long ?? '')) option.hideHelp();
}

/** The flags that measure the lab itself, for the targets of the Makefile. The help does not show them. */
const maintainerFlags = [
  '--mutants',
  '--power',
  '--variants',
  '--mine',
  '--resume',
  '--sample',
  '--table',
  '--figures',
];

const courseGroup = 'Options for your raft.go (the seed chooses --nodes, --time and --rate):';
/** The flags that apply to both the reference core and a student's code. */
const sharedFlags = [
  '--seeds',
  '--first-seed',
  '--seed',
  '--nodes',
  '--time',
  '--rate',
  '--workers',
  '--out',
  '--json',
  '--verbose',
  '--rules',
  '--only',
];

const blackBoxFlags = [
  ...sharedFlags.filter((flag) => flag !== '--rules' && flag !== '--only'),
  ...['--black-box', '--reference', '--mutant', '--variant', '--for', '--nemesis', '--plan', '--no-shrink'],
];

async function sim(
  folder: string | undefined,
  options: SimCommandOptions,
  command: Command,
): Promise<number> {
  const given = command.options.filter(
    (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
  );
  const flags = new Set(given.map(({ long }) => long));
  const spec = await nodeOf(folder, options, flags);
  const isReference = spec.program.kind === 'reference';
  if (options.blackBox && isReference) {
    const other = [...flags].find((flag) => !blackBoxFlags.includes(flag ?? ''));
    if (other !== undefined) throw usage(`${other} has no effect with --black-box. Omit one of them.`);
    return (await import('./sim-search.ts')).simSearch(spec, options, flags);
  }
  const misplaced = given.find(
    ({ long = '', helpGroupHeading }) =>
      !sharedFlags.includes(long) && (helpGroupHeading === courseGroup) === isReference,
  );
  if (misplaced !== undefined)
    throw usage(
      isReference
        ? `${misplaced.long} applies only to a raft.go. Run the command in its folder, or name that folder with --course.`
        : `${misplaced.long} applies only to the reference node, and not to ${describeNode(spec)}.`,
    );
  // Loaded lazily, because the simulator is slow to load.
  if (!isReference) return simOfOwnNode(spec, options, flags);
  rejectUnusedFlags(options);
  const { seed, mutants, power, rules, variants, mine } = options;
  if (seed === undefined && (mutants || power || rules || variants || mine))
    return (await import('./sim-measure.ts')).measure(options);
  return (await import('./sim-reference.ts')).simReference(options);
}

async function nodeOf(
  folder: string | undefined,
  options: SimCommandOptions,
  given: ReadonlySet<string | undefined>,
): Promise<NodeSpec> {
  if ((folder ?? options.course) === undefined && maintainerFlags.some((flag) => given.has(flag)))
    return nodeSpec({});
  return await findNode(
    { ...options, folder },
    { command: 'verify', acceptsLaterLab: options.goTest !== undefined },
  );
}

async function simOfOwnNode(
  spec: NodeSpec,
  options: SimCommandOptions,
  given: ReadonlySet<string | undefined>,
): Promise<number> {
  const { goTest, rules, only, json, verbose } = options;
  const allowOnly = (mode: string, ...flags: string[]): void => {
    const other = [...given].find(
      (flag) => !['--course', '--env', '--json', '--verbose', mode, ...flags].includes(flag ?? ''),
    );
    if (other !== undefined) throw usage(`${other} has no effect with ${mode}. Omit one of them.`);
  };
  if (goTest !== undefined) {
    if (spec.program.kind !== 'course') throw usage("--go-test needs a raft.go of MIT's course or TinyKV.");
    const seeds = given.has('--seed') ? ['--seed'] : ['--seeds', '--first-seed', '--workers'];
    allowOnly('--go-test', '--no-stalls', ...seeds);
    return (await import('./go-test-command.ts')).goTest(
      { ...options, goTest, course: spec.program.folder },
      given,
    );
  }
  if (rules) {
    allowOnly('--rules', '--only', '--hint');
    return (await import('./rules-command.ts')).rules({ ...optionsOf(spec), only, json, verbose });
  }
  if (only !== undefined) throw usage('--only needs --rules.');
  return (await import('./sim-search.ts')).simSearch(spec, options, given);
}

/** Rejects flags that the chosen mode would silently ignore. */
function rejectUnusedFlags({
  variants,
  sample,
  only,
  seed,
  mutant,
  variant,
  mutants,
  power,
  rules,
  mine,
}: SimCommandOptions): void {
  const [mutantMode] = Object.entries({ mutants, power, rules, mine }).find(([, isOn]) => isOn) ?? [];
  if ((variants || variant !== undefined) && mutantMode !== undefined)
    throw usage(`--${mutantMode} tests mutants, not variants. Use --variants or --variant without it.`);
  if (variants && mutant !== undefined) throw usage('--variants tests correct nodes. Omit --mutant.');
  if (variants && seed !== undefined)
    throw usage(`With --variants, select one seed with --first-seed ${seed} --seeds 1.`);
  if (!variants && sample !== undefined) throw usage('--sample needs --variants.');
  if (!variants && only !== undefined) throw usage('--only needs --rules and a raft.go, or --variants.');
}
