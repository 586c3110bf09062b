/**
 * Measures how often a black-box run with default settings catches each mutant. The reference node is run as
 * a control, and must never fail.
 */
import type { NamedMutant } from '../support/mutants.ts';
import { chanceWithin } from './chance.ts';
import type { FirstFinding } from '../sim/sim-run.ts';
import { markdownPage, markdownTable } from './markdown-table.ts';
import { unobservableMutants } from './out-of-reach.ts';
import {
  hasFailed,
  withConsecutiveSeeds,
  mutantsOf,
  logMutantResult,
  Workers,
  type CampaignOptions,
  type FinishedRun,
  type ResultFile,
  type RunRequest,
} from '../sim/campaign/workers.ts';

/**
 * The number of runs that a careful user is assumed to make. The table shows the probability that at least
 * one of these runs catches the mutant.
 */
const repeatedRuns = 3;

/** One run of a mutant, or of the reference node if `mutant` is null. Stored in `sim-power.json`. */
export interface PowerRun {
  readonly mutant: string | null;
  readonly seed: number;
  /** Null if the run did not fail. */
  readonly finding: FirstFinding | null;
  /** True if the run did not fail, but the nodes' trace lines showed that a Raft rule was violated. */
  readonly isTold: boolean;
  /** True if only the captured messages had revealed the bug when the run stopped. */
  readonly needsCapture?: boolean;
}

/** All runs of one mutant, or of the reference node if `mutant` is null. */
export interface Power {
  readonly mutant: string | null;
  /** In ascending order of seed. */
  readonly runs: readonly PowerRun[];
}

/**
 * Runs every mutant with every seed. Runs that are already in the result file are skipped. If the measurement
 * is interrupted, returns only the mutants whose runs have all finished.
 */
export async function measurePower(
  runs: CampaignOptions,
  file: ResultFile<readonly PowerRun[]>,
): Promise<readonly Power[]> {
  const { firstSeed, seeds } = runs;
  const nodes = [...mutantsOf(runs).map(({ name }) => name), null];
  const results = [...file.earlier];
  // A run that finds nothing costs the most.
  const isHopeless = (mutant: string | null): boolean =>
    unobservableMutants[mutant ?? ''] !== undefined &&
    !results.some((run) => run.mutant === mutant && run.seed === firstSeed && run.finding !== null);
  const tasksOf = (mutant: string | null) => {
    const task = {
      seed: firstSeed,
      mutant: mutant ?? undefined,
      blackBox: true,
      traced: true,
      isDefaultRun: true,
    };
    return [...withConsecutiveSeeds(task, isHopeless(mutant) ? 1 : seeds)];
  };
  const resultOf = ({ seed, mutant }: RunRequest) =>
    results.find((run) => run.seed === seed && run.mutant === (mutant ?? null));
  const left = (): RunRequest[] =>
    nodes
      .flatMap(tasksOf)
      .filter((task) => resultOf(task) === undefined)
      .toSorted((a, b) => a.seed - b.seed);
  await using workers = new Workers(runs, left().length);
  const keep = async (run: FinishedRun): Promise<void> => {
    const { seed, mutant = null } = run.task;
    const finding = hasFailed(run) ? (run.finding ?? null) : null;
    const isTold = !hasFailed(run) && run.cause !== undefined;
    const needsCapture = run.failedProperties.join() === 'messages';
    results.push({ mutant, seed, finding, isTold, needsCapture });
    const how = finding?.property ?? (isTold ? 'not caught, but visible in the traces' : 'not caught');
    logMutantResult(runs, mutant ?? 'reference node', `seed ${seed}: ${how}`);
    await file.keep(results);
  };
  while (left().length > 0 && !runs.signal.aborted) await workers.run(left(), keep);
  return nodes.flatMap((mutant) => {
    const completed = tasksOf(mutant).map(resultOf);
    return completed.every((run) => run !== undefined) ? { mutant, runs: completed } : [];
  });
}

/**
 * Returns the text of bench/results/power.md.
 * @param mutants the mutants to list, in the order of the table's rows
 */
export function powerTable(
  mutants: readonly NamedMutant[],
  powers: readonly Power[],
  firstSeed: number,
): string {
  const rows = mutants.flatMap((mutant) => {
    const power = powers.find((candidate) => candidate.mutant === mutant.name);
    if (power === undefined) return [];
    const findings = findingsOf(power);
    const tracesOnly = power.runs.filter(({ isTold }) => isTold).length;
    const captureOnly = power.runs.filter(({ needsCapture }) => needsCapture === true).length;
    return { mutant, findings, runs: power.runs.length, caught: findings.length, tracesOnly, captureOnly };
  });
  const visible = rows.filter(
    ({ mutant, caught }) => caught > 0 || unobservableMutants[mutant.name] === undefined,
  );
  const seeds = Math.max(0, ...rows.map(({ runs }) => runs));
  const retention = rows.filter(({ mutant }) => mutant.theme === 'retention');
  const protocol = rows.filter((row) => !retention.includes(row));
  const observable = visible.filter((row) => protocol.includes(row));
  const reference = powers.find((power) => power.mutant === null) ?? { runs: [] };
  const alarms = findingsOf(reference).length;
  return markdownPage(
    '# Detection power of a default run',
    [
      'This page shows how many mutants a run found when it was last measured. Each mutant runs in the simulator with the plan and the workload of `make jepsen`, until the first violation. A simulated fault takes effect at the instant of its event, so a real run catches fewer of the bugs that need exact timing.',
      'The mutant is tested as a black box, like a real node. The simulated network and disks are as reliable as real ones. The invariant checks of the simulator and the assertions of the reference node are turned off.',
      'Only the mutant’s responses to clients, its status and its messages to other nodes can reveal the bug.',
      `\`make power FIRST_SEED=${firstSeed} POWER_SEEDS=${seeds}\` runs the mutants and writes this page. It used seeds ${firstSeed} to ${firstSeed + seeds - 1}, which were not used to tune the plans.`,
    ],
    markdownTable(
      [
        '',
        'mutants',
        'caught by one run',
        `caught within ${Math.min(repeatedRuns, seeds)} runs`,
        'median seconds',
      ],
      [
        ['protocol bugs', ...summaryOf(protocol)],
        [
          'of these, not counting runs that only [the messages](../../docs/rpc.md) stopped',
          ...sharesOf(protocol.map((row) => ({ ...row, caught: row.caught - row.captureOnly }))),
          '',
        ],
        ['of these, externally observable', ...summaryOf(observable)],
        [
          'externally observable, counting [trace lines](../../docs/trace.md)',
          ...sharesOf(observable.map((row) => ({ ...row, caught: row.caught + row.tracesOnly }))),
          '',
        ],
        ...(retention.length > 0 ? [['bugs that lose or corrupt old data', ...summaryOf(retention)]] : []),
      ],
    ),
    [
      `As a control, the reference node ran ${reference.runs.length} times. False alarms: ${alarms}.`,
      'If a run passes but the nodes’ trace output shows that a Raft rule was violated, the lab adds a note to the result.',
    ],
    markdownTable(
      ['mutant', 'what it does', 'caught', 'traces only', 'seconds', 'caught by'],
      visible.map(({ mutant, findings, runs, caught, tracesOnly }) => [
        `\`${mutant.name}\``,
        mutant.does,
        `${caught} of ${runs}`,
        tracesOnly > 0 ? tracesOnly : '',
        medianSeconds(findings),
        [...new Set(findings.map(({ property }) => property))].join(', '),
      ]),
    ),
    [
      '“Seconds” is the median time from the start of the nodes until the run ended with a violation.',
      'The column “traces only” counts the runs that passed, although the nodes’ trace output showed that a Raft rule was violated.',
    ],
    '## Not externally observable',
    'These mutants get further seeds only if the first one catches them.',
    markdownTable(
      ['mutant', 'what it does', 'why'],
      rows
        .filter((row) => !visible.includes(row))
        .map(({ mutant }) => [`\`${mutant.name}\``, mutant.does, unobservableMutants[mutant.name]]),
    ),
  );
}

interface Tally {
  readonly caught: number;
  readonly runs: number;
}

function sharesOf(rows: readonly Tally[]): string[] {
  const mean = (among: number): string => {
    const sum = rows.reduce((all, { caught, runs }) => all + chanceWithin(among, caught, runs), 0);
    return `${Math.round((100 * sum) / Math.max(1, rows.length))} %`;
  };
  return [`${rows.length}`, mean(1), mean(repeatedRuns)];
}

export function findingsOf({ runs }: Pick<Power, 'runs'>): readonly FirstFinding[] {
  return runs.flatMap(({ finding }) => finding ?? []);
}

function summaryOf(rows: readonly (Tally & { readonly findings: readonly FirstFinding[] })[]): string[] {
  return [...sharesOf(rows), medianSeconds(rows.flatMap(({ findings }) => findings))];
}

function medianSeconds(findings: readonly FirstFinding[]): string {
  const times = findings.map(({ atSeconds }) => atSeconds).toSorted((a, b) => a - b);
  return times[Math.floor(times.length / 2)]?.toFixed(1) ?? '';
}

/**
 * Returns the measurements as JSON. For each mutant and seed, the JSON has the number of seconds until a
 * default run caught the mutant, or null if the run missed it, with and without message capture.
 */
export function powerFigures(powers: readonly Power[]): string {
  const lines = powers.flatMap(({ mutant, runs }) => {
    const after = ({ finding }: PowerRun): string =>
      finding === null ? 'null' : `${Math.ceil(finding.atSeconds)}`;
    const captured = runs.map(after).join(', ');
    const uncaptured = runs.map((run) => (run.needsCapture === true ? 'null' : after(run))).join(', ');
    return mutant === null
      ? []
      : [`  "${mutant}": { "captured": [${captured}], "uncaptured": [${uncaptured}] }`];
  });
  return `{\n${lines.join(',\n')}\n}\n`;
}
