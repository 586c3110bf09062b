/**
 * Finds the rubric items and grading tasks that need power cuts or disk faults, and formats the notice that
 * they will be skipped.
 */
import { allCases } from '../../conformance/cases/all-cases.ts';
import { needsDiskFaults, type TestCase } from '../../conformance/harness/test-case.ts';
import { affectsDisks, type Plan } from '../../formats/plan/plan.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { describeSkip, type Skip } from '../../support/check-outcome.ts';
import { scoreKey, type Item, type Part, type RulesItem } from './rubric/rubric.ts';
import { isCourse } from './submission/submission.ts';
import type { Task } from './work/task.ts';

/** A test in virtual time has a simulated disk, so it runs on any machine. */
export type IsSimulated = (
  test:
    | { readonly kind: 'case'; readonly testCase: TestCase }
    | { readonly kind: 'plan'; readonly plan: Plan },
) => boolean;

const inRealTime: IsSimulated = () => false;

function planNeedsDiskFaults(plan: Plan): boolean {
  return plannedFaults(plan).some(affectsDisks);
}

function casesNeedDiskFaults(
  names: readonly string[],
  labSyncsWrites: boolean,
  isSimulated = inRealTime,
): boolean {
  return allCases.some(
    (testCase) =>
      names.includes(testCase.name) &&
      needsDiskFaults(testCase, labSyncsWrites) &&
      !isSimulated({ kind: 'case', testCase }),
  );
}

/** An item is graded if most of its test cases can run. */
function isSkippedWithoutDisks(
  { cases }: RulesItem,
  labSyncsWrites: boolean,
  isSimulated: IsSimulated,
): boolean {
  const { length } = cases.filter((name) => casesNeedDiskFaults([name], labSyncsWrites, isSimulated));
  return length > 0 && 2 * length >= cases.length;
}

export function taskNeedsDiskFaults(task: Task): boolean {
  if (task.kind === 'plan') return planNeedsDiskFaults(task.plan);
  return task.kind === 'rules' && casesNeedDiskFaults(task.cases, isCourse(task.submission));
}

export interface DiskFaultItem {
  /** The rubric item's name, in the form `part/item`. */
  readonly name: string;
  /** The score that depends on the item. */
  readonly score: string;
  /**
   * The kind of node for which this item needs disk faults, or undefined if it needs them for all nodes. The
   * two kinds are tested differently: nodes with the `rpc` feature run the item's test cases, and other nodes
   * run its fallback plan.
   */
  readonly onlyFor: 'nodes with rpc' | 'nodes without rpc' | undefined;
}

export function diskFaultItems(
  parts: readonly Part[],
  labSyncsWrites: boolean,
  isSimulated = inRealTime,
): DiskFaultItem[] {
  const itemOf = (part: Part, item: Item): DiskFaultItem[] => {
    if (item.kind === 'contract') return [];
    const plan = item.kind === 'plan' ? item.plan : item.otherwise?.plan;
    const byPlan = plan !== undefined && planNeedsDiskFaults(plan) && !isSimulated({ kind: 'plan', plan });
    const byCases = item.kind === 'rules' && isSkippedWithoutDisks(item, labSyncsWrites, isSimulated);
    if (!byPlan && !byCases) return [];
    const isPartial = item.kind === 'rules' && plan !== undefined && byPlan !== byCases;
    const onlyFor = byCases ? 'nodes with rpc' : 'nodes without rpc';
    return [
      { name: `${part.name}/${item.name}`, score: scoreKey(part), onlyFor: isPartial ? onlyFor : undefined },
    ];
  };
  return parts.flatMap((part) => part.items.flatMap((item) => itemOf(part, item)));
}

export function diskFaultNotice(items: readonly DiskFaultItem[], skip: Skip): string {
  const lines = items.map(({ name, onlyFor }) => {
    return `  ${name}${onlyFor === undefined ? '' : `, for ${onlyFor}`}`;
  });
  return [
    `These items cannot be fully tested here, because ${describeSkip(skip)}`,
    ...lines,
    'These items run with the nodes killed instead of losing power. An item that fails loses points; otherwise it is skipped.',
  ].join('\n');
}
