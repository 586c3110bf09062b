/**
 * Measures the accuracy of the lab's diagnosis: when a mutant fails a default black-box run, does the lab
 * name the Raft rule that the mutant violates? Each failure is diagnosed twice, with and without the nodes'
 * trace lines.
 */
import { mutants, type NamedMutant } from '../../support/mutants.ts';
import type { Judgement } from '../../check/verdict.ts';
import { describeRule, raftRules } from '../../check/rules/rules.ts';
import { markdownTable, type MarkdownBlock } from './markdown-table.ts';
import { unobservableMutants } from './out-of-reach.ts';
import type { SeedSummary } from '../../sim/campaign/seed-summary.ts';
import { hasFailed, logMutantResult, Workers, type CampaignOptions } from '../../sim/campaign/workers.ts';

/**
 * The measurement uses `seeds` consecutive seeds, starting with this one. The diagnosis was developed with
 * other seeds, so it is not tuned to these. A mutant that passes with all of them is left out.
 */
const firstSeed = 10_001;
const seeds = 6;

const marks = { correct: '✓', incorrect: '✗', none: '–' };

/**
 * Runs each mutant whose bug is visible to a black-box test, with one seed after another until a run fails.
 * Returns a section for bench/results/mutants.md.
 */
export async function measureDiagnosis(runs: CampaignOptions): Promise<readonly MarkdownBlock[]> {
  const failures = new Map<string, SeedSummary>();
  await using workers = new Workers(runs);
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const tasks = mutants
      .filter(({ name }) => unobservableMutants[name] === undefined && !failures.has(name))
      .map(({ name }) => ({ seed, mutant: name, blackBox: true, traced: true, keepGoing: true }));
    await workers.run(tasks, (run) => {
      const { mutant = '' } = run.task;
      if (!hasFailed(run)) return;
      failures.set(mutant, run);
      logMutantResult(runs, mutant, run.cause?.says ?? 'no diagnosis');
    });
  }
  return sectionOf(failures);
}

/**
 * Returns the Markdown section on the accuracy of the diagnosis. Some mutants were written without knowledge
 * of how the diagnosis works. These held-out mutants are the fair measure, so they are counted separately.
 */
function sectionOf(failures: ReadonlyMap<string, SeedSummary>): readonly MarkdownBlock[] {
  const rows = mutants.flatMap((mutant) => {
    const run = failures.get(mutant.name);
    if (run === undefined) return [];
    return { mutant, run, withLines: markOf(run.cause, mutant, run), without: markOf(run.hint, mutant, run) };
  });
  const unsafe = rows.filter(({ run }) => run.exitCode === 1);
  const groups = [
    ['held out', unsafe.filter(({ mutant }) => mutant.theme === 'unseen')],
    ['all others', unsafe.filter(({ mutant }) => mutant.theme !== 'unseen')],
  ] as const;
  const otherMarks = ['incorrect', 'no diagnosis'];
  return [
    '## Accuracy of the diagnosis',
    [
      'Each mutant ran as a black box under the episodes of `raft-lab test` until a run failed. The lab then diagnosed which Raft rule was probably violated,',
      'once with the [trace lines](../../docs/reference/trace.md) that the nodes print and once without them. A diagnosis is correct if it cites the section of the Raft paper that the mutant violates,',
      'or the section of any invariant that was violated in that run. The summary counts only runs with a safety violation.',
      '',
      'The “held out” mutants were written without knowledge of how the diagnosis works, so they give the unbiased measure of its accuracy. Without trace lines, most diagnoses report only',
      'that states or entries differ (Raft §5.4), and not why. Such diagnoses count as correct, because the rule in §5.4 is violated too.',
    ],
    markdownTable(
      ['mutants', 'failed', 'with traces: correct', ...otherMarks, 'without traces: correct', ...otherMarks],
      groups.map(([name, group]) => [
        name,
        group.length,
        ...Object.values(marks).map((mark) => group.filter(({ withLines }) => withLines === mark).length),
        ...Object.values(marks).map((mark) => group.filter(({ without }) => without === mark).length),
      ]),
    ),
    markdownTable(
      ['mutant', 'seed', 'rule with traces', '', 'rule without traces', ''],
      rows.map(({ mutant, run: { seed, cause, hint }, withLines, without }) => [
        mutant.name,
        seed,
        cause && describeRule(cause.rule),
        withLines,
        hint && describeRule(hint.rule),
        without,
      ]),
    ),
  ];
}

function markOf(cause: Judgement['cause'], { source }: NamedMutant, { violatedRules }: SeedSummary): string {
  if (cause === undefined) return marks.none;
  const section = raftRules[cause.rule].source;
  const isViolated = violatedRules.some((rule) => rule !== 'core' && raftRules[rule].source === section);
  return source.includes(section) || isViolated ? marks.correct : marks.incorrect;
}
