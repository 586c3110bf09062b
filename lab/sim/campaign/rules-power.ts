/** Which mutants the rules find when each of them is asked all, in virtual time. */
import type { NamedMutant } from '../../support/mutants.ts';
import { cards } from '../../formats/plan/cards.ts';
import { failedCases } from '../../conformance/runner/suite-result.ts';
import { questions } from '../../conformance/cases/all-cases.ts';
import { reportsInMarkdown } from '../../conformance/report/bug-reports.ts';
import {
  raftRuleNames,
  raftRules,
  describeRule,
  type RaftRuleName,
} from '../../check/invariants/catalogue.ts';
import { runCasesInVirtualTime } from '../rules.ts';
import { markdownPage, markdownTable, type Block } from './markdown-table.ts';
import { unseenBy } from './out-of-reach.ts';
import { mutantsOf, sayOf, type ManyRuns } from './workers.ts';

const seed = 1;

/** Why the rules do not find a mutant that somebody else can: by its name. */
const beyondRules: Readonly<Record<string, string>> = {
  'applies-before-restoring':
    'the snapshot and the entries have to be due in the same moment, which no message decides',
  'commits-across-terms':
    'it has to lose an entry with its power, lead again, and be asked for a read by the one follower that kept the entry',
  'counts-its-vote-early':
    'it asks for votes only when its own is on disk, so that its peers see no difference',
  'demotes-at-once': 'the old half of a joint configuration counts a learner all the same, as Raft wants it',
  'keeps-torn-writes': 'a power cut has to leave a part of a write that reads like whole entries',
  'saves-entries-before-term': 'the power has to fail between two writes that follow each other at once',
  'trusts-torn-snapshots': 'the power has to fail between two writes that follow each other at once',
};

/** The same of mutants that break no rule of safety. */
const beyondRulesAndSafe: Readonly<Record<string, string>> = {
  'empty-is-null': 'that is a mistake of the registers, which `raft-lab doctor` finds',
  'ignores-who-came-back': 'the others elect a leader without its vote',
};

/** Without them a cluster stands still, or is disturbed; no answer of it is wrong. */
const rulesOfProgress: readonly RaftRuleName[] = [
  'voters-campaign',
  'time-outs-drawn',
  'votes-answered',
  'vote-repeated',
  'candidates-follow',
  'takes-entries',
  'leader-defended',
  'leader-has-quorum',
  'clients-answered',
  'leader-serves',
  'removed-leader-leaves',
  'commits-what-quorum-holds',
  'tells-commits',
  'dials-again',
  'goes-back-to-agreement',
  'snapshot-sent',
  'joint-ends',
  'transfer-starts-election',
  'transfer-to-voter',
  'transfer-to-whole-log',
];

type Row = Awaited<ReturnType<typeof askMutant>>;

/** Returns the page of the findings; undefined if it was interrupted. */
export async function rulesPower(runs: ManyRuns): Promise<string | undefined> {
  const rows: Row[] = [];
  for (const mutant of mutantsOf(runs)) {
    if (runs.signal.aborted) return undefined;
    const row = await askMutant(mutant);
    rows.push(row);
    const [first] = row.broken;
    sayOf(runs, mutant.name, first === undefined ? 'not found' : `${first.rule} (${first.question.name})`);
  }
  return pageOf(rows);
}

async function askMutant(mutant: NamedMutant) {
  const answers = await runCasesInVirtualTime({ seed, mutant });
  const broken = [];
  for (const { question, rule } of failedCases(answers)) {
    // A mistake that shows by luck does not show again when the question is asked alone.
    const again = await runCasesInVirtualTime({ seed, mutant, questions: [question] });
    if (failedCases(again).length > 0) broken.push({ question, rule });
  }
  return {
    mutant,
    /** The broken rules, in the order of the questions. */
    broken,
    /** Questions whose advice it does not follow. */
    hints: answers.flatMap(({ outcome, question }) =>
      outcome === 'broken' && question.isAdvice === true ? question.name : [],
    ),
  };
}

function pageOf(rows: readonly Row[]): string {
  const found = rows.filter(({ broken }) => broken.length > 0);
  const missed = rows.filter(({ broken }) => broken.length === 0);
  const unsafe = found.filter(({ broken }) => broken.some(({ rule }) => !rulesOfProgress.includes(rule)));
  const unsafeAndMissed = missed.filter(
    ({ mutant: { name } }) => !(name in unseenBy || name in beyondRulesAndSafe),
  );
  const right = found.filter(namesItsRule);
  return markdownPage(
    '# The power of the rules',
    [
      `[Every rule, asked](rules.md), finds ${found.length} of ${rows.length} [mutants](mutants.md): ${percent(unsafe.length, unsafe.length + unsafeAndMissed.length)} of those`,
      `that break a rule of safety. For ${percent(right.length, found.length)} the first rule that is named is the right one: its place in the paper, or that of the question, is the source of the mutant.`,
      '`make rules-power` asks each of them all questions in virtual time, and writes this page.',
    ],
    markdownTable(
      ['mutant', 'what it does', 'the first rule that is named', '', 'by', 'others'],
      found.map((row) => [
        `\`${row.mutant.name}\``,
        row.mutant.does,
        row.broken[0] && describeRule(row.broken[0].rule),
        namesItsRule(row) ? '✓' : '✗',
        row.broken[0]?.question.name,
        row.broken.length - 1,
      ]),
    ),
    '“Others” are further questions that the mutant fails.',
    '## Not found',
    markdownTable(
      ['mutant', 'what it does', 'why'],
      missed.map(({ mutant: { name, does }, hints }) => [
        `\`${name}\``,
        does,
        `${unseenBy[name] ?? beyondRules[name] ?? beyondRulesAndSafe[name] ?? 'not known'}${hints.length > 0 ? `; a hint says so: ${hints.join(', ')}` : ''}`,
      ]),
    ),
    ...reportsTable(),
  );
}

/** Every mistake that a question finds, or a rule that is judged in all of them, with those who made it. */
function reportsTable(): readonly Block[] {
  const judged = raftRuleNames.map((name) => ({ name, ...raftRules[name] }));
  const reported = [...questions, ...judged].flatMap(({ name, says, reports = [] }) =>
    reports.length > 0 ? [[name, says, reportsInMarkdown(reports)]] : [],
  );
  const combinations = new Map(
    cards.flatMap(({ combination }) => (combination ? [[combination.name, combination.reports]] : [])),
  );
  return [
    '## Made by others',
    `Public reports of the mistakes that the questions look for. ${questions.filter(({ reports }) => reports === undefined).length} of ${questions.length} questions have none.`,
    markdownTable(['question or rule', 'what a right node does', 'reports'], reported),
    'The same for the combinations of faults in a default run.',
    markdownTable(
      ['faults', 'reports'],
      [...combinations].map(([name, reports]) => [name, reportsInMarkdown(reports)]),
    ),
  ];
}

/** Whether the first rule has the same source as the mutant. */
function namesItsRule({ mutant, broken: [first] }: Row): boolean {
  if (first === undefined) return false;
  const places = `${raftRules[first.rule].source}, ${first.question.source}`.split(betweenSources);
  return places.some((place) => mutant.source.includes(place));
}

/** "Raft, figure 2" is one place. */
const betweenSources = /(?<!^Raft|, Raft), /;

function percent(some: number, all: number): string {
  return `${Math.round((100 * some) / Math.max(1, all))} %`;
}
