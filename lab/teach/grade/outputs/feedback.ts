/** The start of a student's feedback: for each loss, what was expected, what was seen, and how to replay it. */
import { tryAgainLabel } from '../../../results/report/failure-screen.ts';
import { describeProperty } from '../../../check/verdict.ts';
import { severityLabels, worstFirst, type Severity } from '../../../check/rules/impacts.ts';
import { describeRule, isRaftRule, raftRules } from '../../../check/rules/rules.ts';
import { isFinal, type PublishedGrade, type PublishedItem, type Score } from './published-grade.ts';
import { rounded } from '../score/grade.ts';
import { withheldLabels } from './points.ts';
import type { ItemFinding } from '../score/item-status.ts';

export type Fact = readonly [label: string, text: string];

export interface Loss {
  /** The items that lost points, or what stopped the submission. */
  readonly title: string;
  /** The part of the rubric that has the evidence. */
  readonly part?: string;
  /** The points lost, or why that is not known yet. */
  readonly points: Score;
  /** The facts of each bug. */
  readonly bugs: readonly (readonly Fact[])[];
  readonly details?: readonly string[];
}

/** Returns the losses with a counterexample and then the others, each worst first. Items that were lost for the very same reason share one. */
export function lossesOf(grade: PublishedGrade): Loss[] {
  const lost = grade.parts.flatMap(({ name: part, items }) =>
    items
      .filter(({ hasLoss }) => hasLoss)
      .map((item) => ({ part, item, bugs: bugsOf(item, grade), severity: severityOf(item) }))
      .filter(({ bugs }) => bugs.length > 0),
  );
  const rank = ({ item }: (typeof lost)[number]): number => (findingsOf(item)[0]?.harm === undefined ? 1 : 0);
  const groups = Map.groupBy(
    lost.toSorted((a, b) => rank(a) - rank(b) || worstFirst(a, b)),
    ({ bugs }) => JSON.stringify(bugs.map(factLines)),
  );
  const losses = [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(({ part, bugs }) => ({
      title: group.map((each) => titleOf(each.part, each.item)).join(', '),
      part,
      points: pointsLost(group.map(({ item }) => item)),
      bugs,
    })),
  );
  return [...blockedLoss(grade), ...losses];
}

export function titleOf(part: string, { name, isWholePart }: PublishedItem): string {
  return isWholePart === true ? part : `${part}: ${name}`;
}

function blockedLoss(grade: PublishedGrade): Loss[] {
  const { blocker, replay, tryAgain } = grade;
  const blocked = grade.parts.flatMap(({ items }) =>
    items.filter(({ status }) => status.state === 'out-of-reach'),
  );
  if (blocker === undefined || blocked.length === 0) return [];
  const facts = known({
    expected: 'The submission builds, and its nodes start and elect a leader.',
    seen: blocker.why,
    replay,
    [tryAgainLabel]: tryAgain,
    severity: severityLabels.progress,
    consequence: 'No further test can run.',
  });
  return [
    { title: 'No working cluster', points: pointsLost(blocked), bugs: [facts], details: blocker.details },
  ];
}

function bugsOf(item: PublishedItem, grade: PublishedGrade): Fact[][] {
  const { status, says, override, replay = grade.replay } = item;
  if (status.state === 'unsupported')
    return [known({ expected: 'The node has the features that are tested.', seen: status.why })];
  if (status.state !== 'lost') return [];
  const findings = findingsOf(item);
  if (findings.length === 0)
    return [
      known(
        override
          ? { instructor: override.comment }
          : { expected: says, seen: status.why, replay, view: status.first?.view },
      ),
    ];
  const charged = findings.filter(({ isDecisive }) => isDecisive);
  const feedback = feedbackOf(item);
  const bugs = (charged.length > 0 ? charged : findings.slice(0, 1)).map((finding) =>
    factsOf(withCause(finding, feedback), item),
  );
  const leads = feedback.slice(0, leadsMax).map(describeLead);
  const caveat = 'These test cases fail too, but may have another cause.';
  return leads.length === 0 ? bugs : [...bugs, known({ 'also check': [caveat, ...leads].join('\n') })];
}

/** If a counterexample only says where its harm shows, a test case that fails as badly has the likelier line. */
function withCause(finding: ItemFinding, feedback: readonly ItemFinding[]): ItemFinding {
  const lead = feedback.find(
    ({ harm, severity, source }) =>
      harm === undefined && severity === finding.severity && source !== undefined,
  );
  if (finding.isSourceSuggested !== true || lead === undefined) return finding;
  const { source, excerpt, property } = lead;
  return { ...finding, cause: { source, excerpt, action: `the test case ${property} fails here` } };
}

/** Says what happened, because the rule under which a failure is filed need not be violated. */
function describeLead({ property, seen, symptom, source }: ItemFinding): string {
  const what = symptom ?? seen;
  return `${property}${source === undefined ? '' : `, at ${source}`}${what === undefined ? '' : `: ${what}`}`;
}

const leadsMax = 3;

export const feedbackHeading = 'Further findings. They cost no points themselves.';

/** Returns the first failed test case with each rule and line, worst first. */
export function feedbackOf(item: PublishedItem): ItemFinding[] {
  const { status } = item.override?.lab ?? item;
  const all = 'shown' in status ? status.shown.flatMap(({ feedback = [] }) => feedback) : [];
  return [...Map.groupBy(all, ({ rule, harm, source }) => `${rule ?? harm} ${source}`).values()]
    .flatMap((same) => same.slice(0, 1))
    .toSorted(({ severity: a = 'progress' }, { severity: b = 'progress' }) =>
      worstFirst({ severity: a }, { severity: b }),
    );
}

/** Within a severity the rubric's order stays, because an early failure often causes later ones. */
function severityOf(item: PublishedItem): Severity {
  if (item.status.state === 'unsupported') return 'harmless';
  const impacts = findingsOf(item).map(({ severity = 'progress' }) => ({ severity }));
  return impacts.toSorted(worstFirst)[0]?.severity ?? 'progress';
}

function findingsOf({ status }: PublishedItem): ItemFinding[] {
  return status.state === 'lost'
    ? status.shown.flatMap(({ findings, run }) =>
        findings.map((finding) =>
          run === undefined ? finding : { ...finding, view: `../../${run}/report.html` },
        ),
      )
    : [];
}

export function factsOf(finding: ItemFinding, { says }: PublishedItem): Fact[] {
  const { property, summary, expected, seen, replay, events, harm } = finding;
  const meaning = isRaftRule(finding.violated) ? describeRule(finding.violated) : describeProperty(property);
  const line = lineFacts(finding);
  return known({
    ...(harm !== undefined && line),
    counterexample: harm && events?.join('\n'),
    // The summary of a check is its requirement, and that of a run's property is its violation.
    expected: expected ?? (seen === undefined ? meaning || says : summary),
    seen: seen ?? summary,
    events: harm === undefined ? events?.join('\n') : undefined,
    replay,
    ...impactFacts(finding),
    'at fault': finding.atFault,
    cost: finding.cost,
    ...line,
    view: finding.view,
  });
}

/** Quotes only the likeliest line. The one at which the failure shows comes second. */
function lineFacts({
  cause,
  source,
  excerpt,
  isSourceSuggested,
}: ItemFinding): Record<string, string | undefined> {
  const code = (cause ?? { excerpt }).excerpt?.join('\n');
  if (cause === undefined && isSourceSuggested !== true) return { 'shows at': source, code };
  const start = cause === undefined ? source : `${cause.source}: ${cause.action}`;
  return {
    'start at': `${start}\nThis is a suggestion, and the line may be correct.`,
    code,
    'shows at': source === (cause?.source ?? source) ? undefined : source,
  };
}

/** The filed rule's severity sets the cap, so it is always shown. Its consequence is claimed only with proof. */
function impactFacts({
  severity,
  consequence,
  symptom,
  provesInstead,
}: ItemFinding): Record<string, string | undefined> {
  const label = severity && severityLabels[severity];
  if (provesInstead === undefined || symptom !== undefined) return { severity: label, consequence };
  const proven = provesInstead ?? undefined;
  return {
    severity: label && `${label} (as this test is rated)`,
    consequence: isRaftRule(proven) ? raftRules[proven].impact.consequence : undefined,
  };
}

/** Leaves out what only the submission's page can show. */
export function factLines(facts: readonly Fact[]): string[] {
  return facts
    .filter(([label]) => label !== 'code' && label !== 'view')
    .map(([label, text]) => `  ${label}: ${text.replaceAll('\n', '\n    ')}`);
}

export function describeCost({ points }: Loss): string {
  if (!isFinal(points)) return withheldLabels[points];
  return `${points} ${points === 1 ? 'point' : 'points'} lost`;
}

function known(facts: Readonly<Record<string, string | undefined>>): Fact[] {
  return Object.entries(facts).flatMap(([label, text]) =>
    text === undefined ? [] : [[label, text] as const],
  );
}

function pointsLost(items: readonly PublishedItem[]): Score {
  let lost = 0;
  for (const { score, points } of items) {
    if (!isFinal(score)) return score;
    lost += points - score;
  }
  return rounded(lost);
}
