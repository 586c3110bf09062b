/** Generates bench/results/power.md, which shows how often a default run catches each mutant. */
import type { FirstFinding } from '../../lab/sim/sim-run.ts';
import type { NamedMutant } from '../../lab/support/mutants.ts';
import { markdownPage, markdownTable } from '../support/markdown-table.ts';
import { unobservableMutants } from './out-of-reach.ts';

/** One run of a mutant, or of the reference node if `mutant` is null. */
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
    return { mutant, runs: power.runs };
  });
  const visible = rows.filter(
    ({ mutant, runs }) => runs.some(isCaught) || unobservableMutants[mutant.name] === undefined,
  );
  const seeds = Math.max(0, ...powers.map(({ runs }) => runs.length));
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
      `\`make power FIRST_SEED=${firstSeed} POWER_SEEDS=${seeds}\` runs the mutants and writes this page. It used seeds ${firstSeed} to ${firstSeed + seeds - 1}, which were not used to tune the plans. A mutant gets them in this order until a run catches it, so “one run” is the first seed. Several scenarios were written for these mutants; [real bugs](../../docs/evidence/README.md#real-regressions) are the independent test.`,
    ],
    markdownTable(
      ['', 'mutants', 'caught by one run', `caught within ${seeds} runs`, 'median seconds'],
      [
        ['protocol bugs', ...summaryOf(protocol)],
        [
          'of these, not counting runs that only [the messages](../../docs/reference/rpc.md) stopped',
          ...sharesOf(protocol, (run) => isCaught(run) && run.needsCapture !== true).slice(0, 2),
          '',
          '',
        ],
        ['of these, externally observable', ...summaryOf(observable)],
        [
          'externally observable, counting [trace lines](../../docs/reference/trace.md)',
          ...sharesOf(observable, (run) => isCaught(run) || run.isTold),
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
      ['mutant', 'what it does', 'caught in run', 'traces only', 'seconds', 'caught by'],
      visible.map(({ mutant, runs }) => [
        `\`${mutant.name}\``,
        mutant.does,
        runs.some(isCaught) ? runs.findIndex(isCaught) + 1 : 'none',
        runs.filter(({ isTold }) => isTold).length || '',
        medianSeconds([{ runs }]),
        findingsOf({ runs })[0]?.property ?? '',
      ]),
    ),
    [
      '“Seconds” is the time from the start of the nodes until the run ended with a violation.',
      'The column “traces only” counts the runs that passed, although the nodes’ trace output showed that a Raft rule was violated.',
    ],
    '## Not externally observable',
    'These mutants get only the first seed.',
    markdownTable(
      ['mutant', 'what it does', 'why'],
      rows
        .filter((row) => !visible.includes(row))
        .map(({ mutant }) => [`\`${mutant.name}\``, mutant.does, unobservableMutants[mutant.name]]),
    ),
  );
}

function findingsOf({ runs }: Pick<Power, 'runs'>): readonly FirstFinding[] {
  return runs.flatMap(({ finding }) => finding ?? []);
}

type Row = Pick<Power, 'runs'>;

export const isCaught = ({ finding }: PowerRun): boolean => finding !== null;

/** Returns the number of rows, and the shares of them with a catch in the first run and in any run. */
function sharesOf(rows: readonly Row[], counts = isCaught): string[] {
  const share = (within: number): string => {
    const caught = rows.filter(({ runs }) => runs.slice(0, within).some(counts)).length;
    return `${Math.round((100 * caught) / Math.max(1, rows.length))} %`;
  };
  return [`${rows.length}`, share(1), share(Infinity)];
}

function summaryOf(rows: readonly Row[]): string[] {
  return [...sharesOf(rows), medianSeconds(rows)];
}

function medianSeconds(rows: readonly Row[]): string {
  const times = rows
    .flatMap(findingsOf)
    .map(({ atSeconds }) => atSeconds)
    .toSorted((a, b) => a - b);
  return times[Math.floor(times.length / 2)]?.toFixed(1) ?? '';
}
