/**
 * The power of a default run: which mutants it catches when each is a black box, judged by clients' answers
 * and statuses. The reference runs beside them, and must never be caught.
 */
import type { NamedMutant } from '../../support/mutants.ts';
import { chanceWithin } from '../../check/notes/chance.ts';
import type { FirstFinding } from '../sim-run.ts';
import { markdownPage, markdownTable } from './markdown-table.ts';
import { unseenBy } from './out-of-reach.ts';
import {
  hasFailed,
  inSeeds,
  mutantsOf,
  sayOf,
  Workers,
  type ManyRuns,
  type ResultFile,
  type RunOrder,
} from './workers.ts';

/** For each run of a mutant, the reference runs this many times. */
const referenceRunsPerSeed = 20;
/** The number of runs that a careful reader makes. */
const runsInEarnest = 3;

/** One run of a mutant, or of the reference if that is null. */
export interface PowerRun {
  readonly mutant: string | null;
  readonly seed: number;
  /** Null if the run did not fail. */
  readonly finding: FirstFinding | null;
  /** Whether it did not fail, and the nodes' own lines told of a broken rule. */
  readonly isTold: boolean;
}

/** All runs of one node. */
export interface Power {
  readonly mutant: string | null;
  /** By seed, in order. */
  readonly runs: readonly PowerRun[];
}

/** Returns the nodes of which all runs were made. */
export async function measurePower(
  runs: ManyRuns,
  file: ResultFile<readonly PowerRun[]>,
): Promise<readonly Power[]> {
  const { firstSeed, seeds } = runs;
  const nodes = [...mutantsOf(runs).map(({ name }) => name), null];
  const tasksOf = (mutant: string | null) => {
    const task = {
      seed: firstSeed,
      mutant: mutant ?? undefined,
      blackBox: true,
      traced: true,
      overheard: true,
    };
    return [...inSeeds(task, mutant === null ? seeds * referenceRunsPerSeed : seeds)];
  };
  const results = [...file.earlier];
  const resultOf = ({ seed, mutant }: RunOrder) =>
    results.find((run) => run.seed === seed && run.mutant === (mutant ?? null));
  const left = nodes.flatMap(tasksOf).filter((task) => resultOf(task) === undefined);
  await using workers = new Workers(runs, left.length);
  await workers.run(left, async (run) => {
    const { seed, mutant = null } = run.task;
    const finding = hasFailed(run) ? (run.finding ?? null) : null;
    const isTold = !hasFailed(run) && run.cause !== undefined;
    results.push({ mutant, seed, finding, isTold });
    const how = finding?.property ?? (isTold ? 'not caught, and told by its lines' : 'not caught');
    sayOf(runs, mutant ?? 'the reference', `seed ${seed}: ${how}`);
    await file.keep(results);
  });
  return nodes.flatMap((mutant) => {
    const its = tasksOf(mutant).map(resultOf);
    return its.every((run) => run !== undefined) ? { mutant, runs: its } : [];
  });
}

/** @param mutants in the order in which they are to be listed */
export function powerTable(
  mutants: readonly NamedMutant[],
  powers: readonly Power[],
  firstSeed: number,
): string {
  const rows = mutants.flatMap((mutant) => {
    const power = powers.find((one) => one.mutant === mutant.name);
    if (power === undefined) return [];
    const findings = findingsOf(power);
    const remarks = power.runs.filter(({ isTold }) => isTold).length;
    return { mutant, findings, runs: power.runs.length, caught: findings.length, remarks };
  });
  const visible = rows.filter(({ mutant, caught }) => caught > 0 || unseenBy[mutant.name] === undefined);
  const seeds = rows[0]?.runs ?? 0;
  const reference = powers.find((power) => power.mutant === null) ?? { runs: [] };
  const alarms = findingsOf(reference).length;
  return markdownPage(
    '# The power of a default run',
    [
      'What does a pass say? The mutants are black boxes here: each runs under the plans that `raft-lab test` draws by default, for a minute, in a',
      'world as calm as that of real nodes, without the laws of the simulator and without the assertions that the reference node has. Only its answers to clients,',
      `its status and its messages to other nodes can give it away. \`make power\` runs them and writes this page; these are seeds ${firstSeed} to ${firstSeed + seeds - 1}, which no plan was made with.`,
    ],
    markdownTable(
      ['', 'mutants', 'caught by one run', `by one of ${Math.min(runsInEarnest, seeds)}`],
      [
        ['all', ...sharesOf(rows)],
        ['that clients or a status can notice', ...sharesOf(visible)],
        [
          'the same, or by [their lines](trace.md)',
          ...sharesOf(visible.map((row) => ({ ...row, caught: row.caught + row.remarks }))),
        ],
      ],
    ),
    [
      `The reference node ran ${reference.runs.length} times beside them, and failed ${alarms === 0 ? 'never' : `${alarms} times: a false alarm`}.`,
      'If a run passes and the lines of the nodes show a broken rule, the lab says so beside the pass.',
    ],
    markdownTable(
      ['mutant', 'what it does', 'caught', 'told', 'seconds', 'by'],
      visible.map(({ mutant, findings, runs, caught, remarks }) => [
        `\`${mutant.name}\``,
        mutant.does,
        `${caught} of ${runs}`,
        remarks > 0 ? remarks : '',
        medianSeconds(findings),
        [...new Set(findings.map(({ property }) => property))].join(', '),
      ]),
    ),
    [
      'The seconds are the median time from the start of the nodes until the run ended with its violation. A mistake that only a status shows is judged after the run.',
      '“Told” are further runs that passed, in which its lines told of a broken rule.',
    ],
    '## Not noticed by anybody outside',
    markdownTable(
      ['mutant', 'what it does', 'why'],
      rows
        .filter((row) => !visible.includes(row))
        .map(({ mutant }) => [`\`${mutant.name}\``, mutant.does, unseenBy[mutant.name]]),
    ),
  );
}

function sharesOf(rows: readonly { readonly caught: number; readonly runs: number }[]): string[] {
  const mean = (among: number): string => {
    const sum = rows.reduce((all, { caught, runs }) => all + chanceWithin(among, caught, runs), 0);
    return `${Math.round((100 * sum) / Math.max(1, rows.length))} %`;
  };
  return [`${rows.length}`, mean(1), mean(runsInEarnest)];
}

export function findingsOf({ runs }: Pick<Power, 'runs'>): readonly FirstFinding[] {
  return runs.flatMap(({ finding }) => finding ?? []);
}

function medianSeconds(findings: readonly FirstFinding[]): string {
  const times = findings.map(({ atSeconds }) => atSeconds).toSorted((a, b) => a - b);
  return times[Math.floor(times.length / 2)]?.toFixed(0) ?? '';
}

/**
 * The figures that a pass is told with: for each mutant and seed, the seconds until a default run caught it,
 * or null if it did not.
 */
export function powerFigures(powers: readonly Power[]): string {
  const lines = powers.flatMap(({ mutant, runs }) => {
    const after = runs.map(({ finding }) => (finding === null ? 'null' : `${Math.ceil(finding.atSeconds)}`));
    return mutant === null ? [] : [`  "${mutant}": [${after.join(', ')}]`];
  });
  return `{\n${lines.join(',\n')}\n}\n`;
}
