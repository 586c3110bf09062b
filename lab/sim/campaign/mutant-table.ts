/** The page of mutants: which are caught, and which rule the lab names for each. */
import { markdownPage, markdownTable } from './markdown-table.ts';
import { outOfReach } from './out-of-reach.ts';
import type { NamedMutant } from '../../mutants.ts';
import type { Cause } from '../../verdict/cause/cause.ts';
import type { Law } from '../../verdict/law.ts';
import { raftRules } from '../../verdict/rules/raft-rules.ts';
import type { MutantBank } from './mutant-bank.ts';
import type { NamedRule } from './named-rules.ts';

/**
 * @param mutants in the order in which they are to be listed
 * @param named the rules that their runs were said to have broken
 */
export function mutantTable(
  mutants: readonly NamedMutant[],
  bank: MutantBank,
  named: readonly NamedRule[],
): string {
  const rows = mutants.map((mutant) => ({
    ...(bank.mutants.find((row) => row.mutant === mutant.name) ?? { caught: null, runs: 0 }),
    mutant,
  }));
  const caught = rows.flatMap(({ mutant: { name, does, source }, caught: how }) => {
    if (how === null) return [];
    const { seed, property, atSeconds } = how;
    const link = `[${seed}](playground.html#mutant=${name}&seed=${seed})`;
    return [[`\`${name}\``, does, source, property, link, atSeconds.toFixed(1)]];
  });
  const missed = rows.flatMap(({ mutant: { name, does }, caught: how, runs }) => {
    if (how !== null) return [];
    const why = runs === 0 ? 'not run' : (outOfReach[name] ?? 'not known');
    return [[`\`${name}\``, does, `${runs}`, why]];
  });
  const { reference } = bank;
  const notCaught = markdownTable(
    ['mutant', 'what it does', 'seeds tried', 'why, as far as is known'],
    missed,
  );
  return markdownPage(
    '# Mutants in the simulator',
    [
      'Each mutant is the reference node with one rule broken, run in virtual time in one seed after another until a run fails. `make sim-mutants`',
      'runs them all and writes this page; `./raft-lab sim --mutant <name> --seed <seed>` shows a row again, with its report, and the seed leads to the same moment in the',
      '[playground](playground.md), once `make playground` has built it. The last column says how',
      'many seconds of virtual time had gone by when the law of the cluster was broken, or how long the run was whose history proves it. A later change of',
      'what a run draws at random moves seeds and seconds; each mutant that is not known as a rare find is still caught within 200 seeds from its own on, or',
      'the tests fail.',
    ],
    `${caught.length} of ${rows.length} are caught.${reference === null ? '' : ` Without a broken rule, ${reference.caught === null ? `none of seeds 1 to ${reference.runs} fails` : `seed ${reference.caught.seed} fails, and it must not: ${reference.caught.message}`}.`}`,
    markdownTable(['mutant', 'what it does', 'source', 'caught by', 'seed', 'seconds'], caught),
    ...(missed.length === 0 ? [] : ['## Not caught', notCaught]),
    ...namedRuleBlocks(mutants, named),
  );
}

type Score = 'right' | 'wrong' | 'none';

interface Row {
  readonly mutant: NamedMutant;
  readonly named: NamedRule;
  readonly told: Score;
  readonly hinted: Score;
}

/** The figures are those of mutants whose author did not know how rules are named. */
function namedRuleBlocks(mutants: readonly NamedMutant[], all: readonly NamedRule[]) {
  const rows = mutants.flatMap((mutant): Row[] => {
    const named = all.find((one) => one.mutant === mutant.name);
    if (named === undefined) return [];
    const score = (cause: Cause | null): Score => scoreOf(cause, mutant, named.laws);
    return [{ mutant, named, told: score(named.told), hinted: score(named.hinted) }];
  });
  const unsafe = rows.filter(({ named }) => named.isUnsafe);
  const groups = [
    ['written without knowing how rules are named', unsafe.filter(({ mutant }) => mutant.theme === 'unseen')],
    ['all others', unsafe.filter(({ mutant }) => mutant.theme !== 'unseen')],
  ] as const;
  return [
    '## Which rule is named',
    [
      'Each mutant ran as a black box under the plans that `raft-lab test` draws, until a run failed. The lab then says which rule is probably broken: by the',
      'lines that the node prints ([trace](trace.md)), and without them by what was seen from outside. A rule is named rightly if the source of the mutant, or a law that the simulator saw',
      'broken in that run, is the same part of the paper. Counted are those that broke a promise of safety. The first row is the measure, since the authors of those mutants did not know',
      'how rules are named. Most hints without the lines say that states or entries differ (Raft §5.4), and not why;',
      'they count as right, since that is a rule, too.',
    ],
    markdownTable(
      ['mutants', 'failed', 'with the lines: right', ...otherScores, 'without: right', ...otherScores],
      groups.map(([name, group]) => [name, `${group.length}`, ...figures(group)]),
    ),
    markdownTable(
      ['mutant', 'seed', 'with the lines', '', 'without them', ''],
      rows.map(({ mutant, named, told, hinted }) => [
        mutant.name,
        `${named.seed}`,
        named.told?.says ?? '',
        marks[told],
        named.hinted?.says ?? '',
        marks[hinted],
      ]),
    ),
  ];
}

const marks: Readonly<Record<Score, string>> = { right: '✓', wrong: '✗', none: '–' };

const otherScores = ['wrong', 'nothing said'];

/** The number of mutants with each score: first with the trace lines, then without them. */
function figures(rows: readonly Row[]): string[] {
  const scores = ['right', 'wrong', 'none'] as const;
  return (['told', 'hinted'] as const).flatMap((by) =>
    scores.map((score) => `${rows.filter((row) => row[by] === score).length}`),
  );
}

function scoreOf(cause: Cause | null, { source }: NamedMutant, laws: readonly Law[]): Score {
  if (cause === null) return 'none';
  const place = raftRules[cause.rule].source;
  const broken = laws.map((law) => (law === 'core' ? '' : raftRules[law].source));
  return source.includes(place) || broken.includes(place) ? 'right' : 'wrong';
}
