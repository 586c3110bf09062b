/** The power of a default run as a page to read, and as the figures that a pass is told with. */
import type { NamedMutant } from '../../mutants.ts';
import { chanceWithin } from '../../verdict/remarks/chance.ts';
import { markdownPage, markdownTable } from './markdown-table.ts';
import type { Finding } from '../sim-run.ts';
import type { Power } from './power.ts';
import { unseenBy } from './unseen-by-clients.ts';

/** The number of runs that a careful reader makes. */
const runsInEarnest = 3;

interface Row {
  readonly mutant: NamedMutant;
  readonly findings: readonly Finding[];
  readonly runs: number;
  readonly caught: number;
  /** Runs that passed, and in which its lines told of a broken rule. */
  readonly told: number;
}

/** @param mutants in the order in which they are to be listed */
export function powerTable(
  mutants: readonly NamedMutant[],
  powers: readonly Power[],
  firstSeed: number,
): string {
  const rows = mutants.flatMap((mutant): Row[] => {
    const power = powers.find((one) => one.mutant === mutant.name);
    if (power === undefined) return [];
    const findings = findingsOf(power);
    const withRemark = power.runs.filter(({ isTold }) => isTold).length;
    return [{ mutant, findings, runs: power.runs.length, caught: findings.length, told: withRemark }];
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
          ...sharesOf(visible.map((row) => ({ ...row, caught: row.caught + row.told }))),
        ],
      ],
    ),
    [
      `The reference node ran ${reference.runs.length} times beside them, and failed ${alarms === 0 ? 'never' : `${alarms} times: a false alarm`}.`,
      'If a run passes and the lines of the nodes show a broken rule, the lab says so beside the pass.',
    ],
    markdownTable(
      ['mutant', 'what it does', 'caught', 'told', 'seconds', 'by'],
      visible.map(({ mutant, findings, runs, caught, told }) => [
        `\`${mutant.name}\``,
        mutant.does,
        `${caught} of ${runs}`,
        told > 0 ? `${told}` : '',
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
        .map(({ mutant }) => [`\`${mutant.name}\``, mutant.does, unseenBy[mutant.name] ?? '']),
    ),
  );
}

function sharesOf(rows: readonly Row[]): string[] {
  const mean = (among: number): string => {
    const sum = rows.reduce((all, { caught, runs }) => all + chanceWithin(among, caught, runs), 0);
    return `${Math.round((100 * sum) / Math.max(1, rows.length))} %`;
  };
  return [`${rows.length}`, mean(1), mean(runsInEarnest)];
}

export function findingsOf({ runs }: Pick<Power, 'runs'>): readonly Finding[] {
  return runs.flatMap(({ finding }) => finding ?? []);
}

function medianSeconds(findings: readonly Finding[]): string {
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
