/**
 * Which rule the lab names for each mutant, when it fails a run of the default plans as a black box: from the
 * node's own lines, and without them.
 */
import { mutants, type NamedMutant } from '../../support/mutants.ts';
import type { Judgement } from '../../check/verdict.ts';
import { raftRules } from '../../check/invariants/catalogue.ts';
import { markdownTable, type Block } from './markdown-table.ts';
import { unseenBy } from './out-of-reach.ts';
import type { SeedSummary } from './seed-summary.ts';
import { hasFailed, sayOf, Workers, type ManyRuns } from './workers.ts';

/** Seeds that no rule was written with; a mutant that fails in none of them is left out of the figures. */
const firstSeed = 10_001;
const seeds = 6;

const marks = { right: '✓', wrong: '✗', none: '–' };

/** Runs every mutant that clients can notice until it fails. Returns a section for the page of mutants. */
export async function namedRules(runs: ManyRuns): Promise<readonly Block[]> {
  const failures = new Map<string, SeedSummary>();
  await using workers = new Workers(runs);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const tasks = mutants
      .filter(({ name }) => unseenBy[name] === undefined && !failures.has(name))
      .map(({ name }) => ({ seed, mutant: name, blackBox: true, traced: true, keepGoing: true }));
    await workers.run(tasks, (run) => {
      const { mutant = '' } = run.task;
      if (!hasFailed(run)) return;
      failures.set(mutant, run);
      sayOf(runs, mutant, run.cause?.says ?? 'no rule is named');
    });
  }
  return sectionOf(failures);
}

/** The measure are the mutants whose author did not know how rules are named. */
function sectionOf(failures: ReadonlyMap<string, SeedSummary>): readonly Block[] {
  const rows = mutants.flatMap((mutant) => {
    const run = failures.get(mutant.name);
    if (run === undefined) return [];
    return { mutant, run, withLines: markOf(run.cause, mutant, run), without: markOf(run.hint, mutant, run) };
  });
  const unsafe = rows.filter(({ run }) => run.exitCode === 1);
  const groups = [
    ['written without knowing how rules are named', unsafe.filter(({ mutant }) => mutant.theme === 'unseen')],
    ['all others', unsafe.filter(({ mutant }) => mutant.theme !== 'unseen')],
  ] as const;
  const otherMarks = ['wrong', 'nothing said'];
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
      ['mutants', 'failed', 'with the lines: right', ...otherMarks, 'without: right', ...otherMarks],
      groups.map(([name, group]) => [
        name,
        group.length,
        ...Object.values(marks).map((mark) => group.filter(({ withLines }) => withLines === mark).length),
        ...Object.values(marks).map((mark) => group.filter(({ without }) => without === mark).length),
      ]),
    ),
    markdownTable(
      ['mutant', 'seed', 'with the lines', '', 'without them', ''],
      rows.map(({ mutant, run: { seed, cause, hint }, withLines, without }) => [
        mutant.name,
        seed,
        cause?.says,
        withLines,
        hint?.says,
        without,
      ]),
    ),
  ];
}

function markOf(cause: Judgement['cause'], { source }: NamedMutant, { laws }: SeedSummary): string {
  if (cause === undefined) return marks.none;
  const place = raftRules[cause.rule].source;
  const isBroken = laws.some((law) => law !== 'core' && raftRules[law].source === place);
  return source.includes(place) || isBroken ? marks.right : marks.wrong;
}
