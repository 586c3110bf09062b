/** Scores the failed items of a rubric with `deductions`, in which each bug costs points once. */
import { listed } from '../../../../check/format.ts';
import { severityLabels, worstFirst } from '../../../../check/rules/impacts.ts';
import { countOf } from '../../../../support/count-of.ts';
import type { Item, Rubric } from '../../rubric/rubric.ts';
import type { SubmissionProgress } from '../../work/job.ts';
import { bugsOf, type Bug, type BugEvidence } from './bugs.ts';
import { checksOfItem, tallyOf } from '../../jobs/case-tally.ts';
import type { ItemFinding } from '../item-status.ts';
import { isUngraded, rounded, type ItemScore } from '../item-score.ts';
import { bypassedLinks } from '../../../../check/judged-by.ts';

interface ItemFailure extends BugEvidence {
  readonly finding: ItemFinding;
}

interface ChargedBug extends Bug<ItemFailure> {
  /** The points taken from each item that the bug fails, starting with the item that shows it best. */
  readonly taken: Map<ItemScore, number>;
}

type Scores = readonly (readonly ItemScore[])[];

/** @param parts the all-or-nothing scores, by part */
export function withDeductions(rubric: Rubric, parts: Scores, progress: SubmissionProgress): Scores {
  const { deductions } = rubric;
  if (deductions === undefined) return parts;
  const forfeits = new Map(
    parts.flatMap((scores) =>
      scores.map((score) => [score, whyForfeited(score, scores, parts, progress)] as const),
    ),
  );
  const failures = parts.flatMap((scores, part) => scores.flatMap((score) => failuresOf(score, part)));
  // A forfeited item shares no bug with others. Otherwise, one more failure in it could make a bug free.
  const groups = Map.groupBy(failures, ({ score }) => forfeits.get(score) !== undefined && score);
  const bugs = [...groups.values()]
    .flatMap((group) => bugsOf(group, rubric.parts, deductions))
    .map(uncharged);
  for (const bug of bugs) {
    const forfeited = [...bug.taken.keys()].find((score) => forfeits.get(score) !== undefined);
    take(bug, forfeited?.item.points ?? deductions[bug.severity], bugs, []);
  }
  return parts.map((scores) => scores.map((score) => rescored(score, bugs, forfeits.get(score))));
}

function failuresOf(score: ItemScore, part: number): ItemFailure[] {
  if (score.status.state !== 'lost') return [];
  return score.status.shown.flatMap(({ findings, seed }) =>
    findings.flatMap((finding) => {
      const { property: name, rule, severity = 'data', symptom } = finding;
      if (violatesContract(score.item, finding)) return [];
      const check = score.item.kind === 'contract' ? 'contract' : 'case';
      return {
        kind: seed === undefined ? check : 'run',
        name,
        rule,
        severity,
        symptom,
        part,
        score,
        finding,
      };
    }),
  );
}

/** Returns whether the failure is a violation of the lab's contract, which no bug in Raft explains. */
function violatesContract({ kind }: Item, { rule, property }: ItemFinding): boolean {
  return kind === 'contract' ? rule === undefined : property === bypassedLinks;
}

function uncharged({ severity, failures: all }: Bug<ItemFailure>): ChargedBug {
  const rank = (failure: BugEvidence): number => {
    if (failure.severity === 'harmless') return 3;
    return failure.kind === 'case' ? Number(failure.symptom !== undefined) : 2;
  };
  const failures = all.toSorted((a, b) => rank(a) - rank(b) || worstFirst(a, b) || a.part - b.part);
  return { severity, failures, taken: new Map(failures.map(({ score }) => [score, 0])) };
}

function takenFrom(score: ItemScore, bugs: readonly ChargedBug[]): number {
  return rounded(bugs.reduce((sum, { taken }) => sum + (taken.get(score) ?? 0), 0));
}

/**
 * Takes up to `wanted` points from the items that the bug fails, and returns how many it got. If those items have too
 * few left, other bugs move to their other items, so that the total does not depend on the order of the bugs.
 * @param visited the items that already have no points left
 */
function take(
  bug: ChargedBug,
  wanted: number,
  bugs: readonly ChargedBug[],
  visited: readonly ItemScore[],
): number {
  const add = ({ taken }: ChargedBug, score: ItemScore, points: number): void =>
    void taken.set(score, rounded((taken.get(score) ?? 0) + points));
  const scores = [...bug.taken.keys()].filter((score) => !visited.includes(score));
  let left = wanted;
  for (const score of scores) {
    const points = Math.min(left, score.item.points - takenFrom(score, bugs));
    add(bug, score, points);
    left -= points;
  }
  for (const score of scores)
    for (const other of bugs) {
      const movable = Math.min(left, other.taken.get(score) ?? 0);
      if (movable <= 0) continue;
      const moved = take(other, movable, bugs, [...visited, ...scores]);
      add(other, score, -moved);
      add(bug, score, moved);
      left -= moved;
    }
  return wanted - left;
}

/** With fewer fault plans than this, an ordinary bug often fails them all. */
const failedPlansMin = 3;

/** A failed item keeps points only on evidence that the node mostly works. Otherwise, returns what is missing. */
function whyForfeited(
  { item, status }: ItemScore,
  part: readonly ItemScore[],
  parts: Scores,
  progress: SubmissionProgress,
): string | undefined {
  if (status.state !== 'lost') return undefined;
  const findings = status.shown.flatMap((shown) => shown.findings);
  if (findings.some((finding) => violatesContract(item, finding))) return 'the node breaks the contract';
  const casesOf = (each: Item) => (each.kind === 'rules' ? checksOfItem(each, progress) : []);
  const isWithoutCases = item.kind === 'rules' && tallyOf(casesOf(item)).failed.length === 0;
  if (findings.length === 0 || isWithoutCases || status.remainder?.state === 'lost')
    return 'too few of its tests could run';
  const { passed, failed, undecided } = tallyOf(part.flatMap((score) => casesOf(score.item)));
  const count = (cause: string): number => undecided.filter((check) => check.cause === cause).length;
  // The node gets the benefit of the doubt for the test cases that the machine prevented.
  const good = passed.length + count('disk-faults') + count('lab');
  const bad = failed.length + count('earlier-failure');
  if (good + bad === 0) return 'no test case shows that the rest of this part works';
  if (bad >= good) return `the node does not pass ${bad} of this part’s ${countOf(good + bad, 'test case')}`;
  const runs = parts.flat().flatMap((score) => (score.item.kind === 'plan' ? score.status.state : []));
  const failsAll =
    !runs.includes('earned') && runs.filter((state) => state === 'lost').length >= failedPlansMin;
  return item.kind === 'plan' && failsAll ? 'the node passes no fault plan' : undefined;
}

function rescored(score: ItemScore, all: readonly ChargedBug[], forfeit: string | undefined): ItemScore {
  const { status, item } = score;
  if (status.state !== 'lost') return score;
  const bugs = all.filter(({ taken }) => taken.has(score));
  const shown = status.shown.map((evidence) => ({
    ...evidence,
    findings: withCharges(evidence.findings, bugs),
  }));
  const explained = (...sentences: string[]): ItemScore => ({
    ...score,
    status: { ...status, shown, why: [status.why, ...sentences].join(' ') },
  });
  if (forfeit !== undefined) return explained(`The item loses all its points, because ${forfeit}.`);
  const charges = bugs.map((bug) => describeCharge(bug, score));
  const taken = takenFrom(score, bugs);
  const { remainder } = status;
  if (
    remainder !== undefined &&
    'why' in remainder &&
    isUngraded({ status: remainder }) &&
    taken < item.points
  )
    return { ...explained(...charges, 'The other points are not graded.', remainder.why), maximum: taken };
  return { ...explained(...charges), earned: rounded(item.points - taken) };
}

/** Returns the findings with their charges, worst bug first. */
function withCharges(findings: readonly ItemFinding[], bugs: readonly ChargedBug[]): ItemFinding[] {
  const charged = new Map<ItemFinding, ItemFinding>();
  for (const bug of bugs)
    for (const { finding, score } of bug.failures.filter((failure) => findings.includes(failure.finding))) {
      const isFirst = bug.failures.find((failure) => failure.score === score)?.finding === finding;
      const points = isFirst ? (bug.taken.get(score) ?? 0) : 0;
      const items = chargedItems(bug).map(([{ key }]) => key);
      charged.set(finding, { ...finding, charge: { points, items, bug: nameOf(bug) } });
    }
  return [...charged.values(), ...findings.filter((finding) => !charged.has(finding))];
}

function chargedItems({ taken }: ChargedBug): (readonly [ItemScore, number])[] {
  return [...taken].filter(([, points]) => points > 0);
}

function nameOf({ failures }: ChargedBug): string {
  return failures[0]?.name ?? '';
}

function describeCharge(bug: ChargedBug, here: ItemScore): string {
  const subject = `the bug that ${nameOf(bug)} shows (${severityLabels[bug.severity]})`;
  const places = chargedItems(bug).map(
    ([score, points]) => `${countOf(points, 'point')} ${score === here ? 'here' : `in ${score.key}`}`,
  );
  if (places.length === 0) return `No further points are deducted for ${subject}.`;
  return bug.taken.get(here) === 0
    ? `A failure here is counted with ${subject}, which already costs ${listed(places)}.`
    : `Deducted for ${subject}: ${listed(places)}.`;
}
