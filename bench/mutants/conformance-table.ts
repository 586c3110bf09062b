/** Runs the test cases against a mutant in virtual time, and generates bench/results/rules-power.md. */
import type { NamedMutant } from '../../lab/support/mutants.ts';
import { failedCases } from '../../lab/conformance/fixture/suite-result.ts';
import { allCases } from '../../lab/conformance/cases/all-cases.ts';
import { reportsInMarkdown, reportsOfRule } from '../../lab/check/rules/bug-reports.ts';
import { raftRuleNames, raftRules, describeRule } from '../../lab/check/rules/rules.ts';
import { runCasesInVirtualTime } from '../../lab/sim/conformance.ts';
import { markdownPage, markdownTable, type MarkdownBlock } from '../support/markdown-table.ts';
import { unobservableMutants } from './out-of-reach.ts';
import { findingsOf } from '../../lab/conformance/fixture/findings.ts';

const seed = 1;

const needsMoreData = 'the test cases read back too little data';
const needsUnusualData = 'the test cases use only plain keys and values';
const needsOldKeys = 'no test case reads an old key after the sequence of events that loses it';

/**
 * Mutants that pass the conformance suite although they violate a safety rule. Each value explains why the
 * suite misses the mutant.
 */
const missedAndUnsafe: Readonly<Record<string, string>> = {
  'applies-before-restoring':
    'the snapshot and the entries must become ready to apply at the same moment, which no message can force',
  'commits-across-terms':
    'it must lose an entry in a power cut, be elected again, and get a read index request from the only follower that has the entry',
  'counts-its-vote-early':
    'it requests votes only after its own vote is on disk, so its peers see no difference',
  'demotes-at-once': 'the old voters of a joint configuration still count the demoted node, as Raft requires',
  'keeps-torn-writes': 'a power cut must leave a partial write that parses as whole entries',
  'saves-entries-before-term': 'the power must fail between two consecutive writes',
  'trusts-torn-snapshots': 'the power must fail between two consecutive writes',
  'overflows-compaction': needsMoreData,
  'distrusts-records': needsMoreData,
  'confuses-keys': needsMoreData,
  'frees-batches-early': needsMoreData,
  'installs-blanks': needsMoreData,
  'restores-lazily': needsOldKeys,
  'drops-an-increment': needsOldKeys,
  'replays-in-part': needsOldKeys,
  'freezes-cold-keys': needsOldKeys,
  'evicts-old-keys': needsMoreData,
  'omits-empty-values': needsUnusualData,
  'saves-only-ascii': needsUnusualData,
  'lowercases-keys': needsUnusualData,
  'trims-logged-values': needsUnusualData,
  'proposes-again': 'no test case looks for a second copy of a write after the node is elected again',
  'shares-read-index': 'no test case sends a follower a second read while it waits for a read index',
};

/**
 * Mutants that pass the conformance suite and violate no safety rule. Each value explains why the suite
 * misses the mutant.
 */
const missedButSafe: Readonly<Record<string, string>> = {
  'empty-is-null': 'the bug is in the registers, and the API checks find it',
  'votes-as-voter-only': 'a node that does not yet know that it is a voter learns it from the next message',
  'pre-votes-need-same-term': 'no test case requires a response to such a request',
  'ignores-who-came-back': 'the other nodes elect a leader without its vote',
};

export function whyMissed(mutant: string): string | undefined {
  return unobservableMutants[mutant] ?? missedAndUnsafe[mutant] ?? missedButSafe[mutant];
}

type Row = Awaited<ReturnType<typeof testMutant>>;

/** The content of bench/results/rules-power.json: the first test case that each mutant fails, or null. */
export type FailingCases = Record<string, string | null>;

export async function testMutant(mutant: NamedMutant) {
  const results = await runCasesInVirtualTime({ seed, mutant });
  const confirmed = [];
  for (const failure of failedCases(results)) {
    // Rerun the test case alone, so that a failure that happened by chance is not counted.
    const again = await runCasesInVirtualTime({ seed, mutant, cases: [failure.testCase] });
    if (failedCases(again).length > 0) confirmed.push(failure);
  }
  const findings = findingsOf(confirmed);
  return {
    mutant,
    /** The failed test cases in the order of the report, each with the Raft rule that the mutant violated. */
    failures: findings
      .flatMap(({ clearest, others }) => [clearest, ...others])
      .map(({ testCase, rule }) => ({ testCase, rule })),
    findings: findings.length,
    /** The advisory test cases that the mutant failed. The suite reports these as hints, not as failures. */
    hints: results.flatMap(({ advice, name }) => (advice === undefined ? [] : name)),
  };
}

export function pageOf(rows: readonly Row[]): string {
  const found = rows.filter(({ failures }) => failures.length > 0);
  const missed = rows.filter(({ failures }) => failures.length === 0);
  const unsafe = found.filter(({ failures }) =>
    failures.some(({ rule }) => raftRules[rule].impact.severity === 'data'),
  );
  const unsafeAndMissed = missed.filter(
    ({ mutant: { name } }) => !(name in unobservableMutants || name in missedButSafe),
  );
  const attributed = found.filter(namesItsRule);
  return markdownPage(
    '# Detection power of the conformance tests',
    [
      `The [conformance tests](../../docs/reference/conformance.md) find ${found.length} of ${rows.length} [mutants](mutants.md), and ${percent(unsafe.length, unsafe.length + unsafeAndMissed.length)} of those`,
      `that violate a safety rule. For ${percent(attributed.length, found.length)} of the mutants found, the tests report the correct Raft rule first. A rule counts as correct if the rule or its test case cites the section of the Raft paper or thesis that the mutant violates.`,
      '`make rules-power` runs all test cases against every mutant in virtual time, and writes this page.',
    ],
    markdownTable(
      ['mutant', 'what it does', 'first reported rule', '', 'test case', 'others', 'findings'],
      found.map((row) => [
        `\`${row.mutant.name}\``,
        row.mutant.does,
        row.failures[0] && describeRule(row.failures[0].rule),
        namesItsRule(row) ? '✓' : '✗',
        row.failures[0]?.testCase.name,
        row.failures.length - 1,
        row.findings,
      ]),
    ),
    `The column “others” gives the number of additional test cases that the mutant fails. The report groups all of them into “findings”: ${found.filter(({ findings }) => findings === 1).length} of the ${found.length} mutants get exactly one.`,
    '## Not found',
    markdownTable(
      ['mutant', 'what it does', 'why'],
      missed.map(({ mutant: { name, does }, hints }) => [
        `\`${name}\``,
        does,
        `${whyMissed(name) ?? 'unknown'}${hints.length > 0 ? `; reported as advice by: ${hints.join(', ')}` : ''}`,
      ]),
    ),
    ...reportsTable(),
  );
}

/**
 * Returns Markdown tables of bugs that were publicly reported in other Raft implementations. Each row links a
 * test case, invariant or fault combination to the reported bugs that it targets.
 */
function reportsTable(): readonly MarkdownBlock[] {
  const invariants = raftRuleNames
    .filter((name) => !allCases.some(({ rule, reports }) => rule === name && reports !== undefined))
    .map((name) => ({ name, ...raftRules[name], reports: reportsOfRule(name) }));
  const reported = [...allCases, ...invariants].flatMap(({ name, says, reports = [] }) =>
    reports.length > 0 ? [[name, says, reportsInMarkdown(reports)]] : [],
  );
  return [
    '## Bugs in other implementations',
    `The following table links each test case to public reports of the bug that it detects. ${allCases.filter(({ reports }) => reports === undefined).length} of ${allCases.length} test cases have no such report.`,
    markdownTable(['test case or rule', 'correct behaviour', 'reports'], reported),
  ];
}

/**
 * Returns whether the first failed test case points at the mutant's real bug. This is decided by citations:
 * the test case, or the rule that it reports, must cite the same section of the Raft paper or thesis as the
 * mutant.
 */
function namesItsRule({ mutant, failures: [first] }: Row): boolean {
  if (first === undefined) return false;
  const sources = `${raftRules[first.rule].source}, ${first.testCase.source}`.split(betweenSources);
  return sources.some((source) => mutant.source.includes(source));
}

/**
 * Matches the commas that separate citations. The comma inside a citation such as "Raft, figure 2" is not
 * matched.
 */
const betweenSources = /(?<!^Raft|, Raft), /;

function percent(some: number, all: number): string {
  return `${Math.round((100 * some) / Math.max(1, all))} %`;
}
