/**
 * The one list of a rubric's tests, which `verify --rubric` runs and `grade` scores. It grows with the results: the
 * first test finds the node's features, and the test cases and scenarios decide about fallback plans and the aimed search.
 */
import { nodesElectLeader, nodesStart } from '../../../conformance/api/checks/start.ts';
import { features } from '../../../formats/plan/features.ts';
import { judgedPlan } from '../../stages/judged-plan.ts';
import { apiChecksOf } from '../rubric/api-checks.ts';
import {
  caseNamesOf,
  fittedSearch,
  hasCheckpoints,
  stepOf,
  type Item,
  type Part,
  type Rubric,
} from '../rubric/rubric.ts';
import { isAttempted, isCourse, isLabNode } from '../submission/submission.ts';
import { finalOutcome, jobKey, type SubmissionProgress } from '../work/job.ts';
import { aimFor } from './aim.ts';
import { gradedItems, implementedParts, isGradedByHarm, isSimulated, type Graded } from './graded-parts.ts';
import { featuresOf, missingFeatures, runsPlans, testFor } from './item-tests.ts';
import type { Checkpoints, ContractTest, PlanTest, RubricTest, SearchTest } from './rubric-test.ts';
import { searchPlan } from './search-plans.ts';
import { hasOwnMessages, hasSteppedTests, replacesFallbacks, steppedNames } from './stepped-tests.ts';

/** The API checks without which no other test can run: the nodes start and elect a leader. */
export const essentialChecks: readonly string[] = [nodesStart.name, nodesElectLeader.name];

/** Returns the tests in the order in which they run. Any test can set a cap, so a failure leaves out none. */
export function listTests(rubric: Rubric, graded: Graded): RubricTest[] {
  const { submission, progress } = graded;
  const isByHarm = isGradedByHarm(rubric, graded);
  const attempted = rubric.parts.filter((part) => isAttempted(submission, part));
  const scenarios = {
    kind: 'counterexamples',
    tests: attempted.flatMap((part) => part.scenarios ?? []),
  } as const;
  const first = isByHarm ? scenarios : contractTest(rubric, attempted, graded);
  if (finalOutcome(progress, first.kind)?.verdict !== 'examined') return [first];

  const parts = implementedParts(rubric, graded);
  const tests: RubricTest[] = [first];
  const cases = caseNamesOf({ parts: parts.map((part) => withSupportedItems(part, progress)) });
  const listed = features.filter((feature) => featuresOf(progress).includes(feature));
  if (listed.includes('rpc') && cases.length > 0)
    tests.push({
      kind: 'rules',
      cases,
      features: listed,
      ...(isByHarm && { isFeedback: true }),
      ...checkpointsOf(rubric),
    });
  const courseTests = parts.flatMap((part) => part.courseTests ?? []);
  if (isCourse(submission) && courseTests.length > 0)
    tests.push({ kind: 'skeleton-tests', tests: courseTests });
  if (isByHarm) {
    const aim = aimFor(parts, progress);
    return aim.rules.length === 0 ? tests : [...tests, { kind: 'aimed', aim }];
  }
  if (isSimulated(progress) && parts.some((part) => part.scenarios)) tests.push(scenarios);
  if (hasOwnMessages(graded) && parts.some(hasSteppedTests)) {
    tests.push({ kind: 'counterexamples', tests: parts.flatMap(steppedNames), isStepped: true });
    if (finalOutcome(progress, 'counterexamples') === undefined) return tests;
  }
  return [
    ...tests,
    ...parts.flatMap((part) => part.items.flatMap((item) => planTests(part, item, progress))),
    ...searchedParts(rubric, graded).flatMap((part) => searchTests(rubric, part, graded)),
  ];
}

function contractTest(rubric: Rubric, parts: readonly Part[], { submission }: Graded): ContractTest {
  const selected = parts.flatMap((part) => gradedItems(part, submission)).flatMap(apiChecksOf);
  // The grade of a raft.go must not depend on an election in real time.
  const essential = isCourse(submission) ? [nodesStart.name] : essentialChecks;
  const checks = [...new Set([...essential, ...selected.map(({ name }) => name)])];
  return { kind: 'contract', checks, ...checkpointsOf(rubric) };
}

function withSupportedItems(part: Part, progress: SubmissionProgress): Part {
  return { ...part, items: part.items.filter((item) => missingFeatures(item, progress).length === 0) };
}

function checkpointsOf(rubric: Rubric): Checkpoints {
  if (!hasCheckpoints(rubric)) return {};
  const listed = rubric.parts
    .flatMap(({ items }) => items)
    .flatMap((item) => {
      const names = item.kind === 'rules' ? item.cases : apiChecksOf(item).map(({ name }) => name);
      return names.map((name) => [name, stepOf(item) ?? ''] as const);
    });
  return { steps: Object.fromEntries(listed.toReversed()) };
}

/** Returns a run for each seed of the item's plan, if that grades the item. */
export function planTests(part: Part, item: Item, progress: SubmissionProgress): PlanTest[] {
  const test = testFor(item, progress);
  if (test?.kind !== 'plan' || !runsPlans(part, progress) || missingFeatures(test, progress).length > 0)
    return [];
  if (item.kind === 'rules' && replacesFallbacks(part, progress)) return [];
  return test.seeds.map((seed) => ({
    kind: 'plan',
    part: part.name,
    item: item.name,
    plan: judgedPlan({ ...test.plan, seed }, part.judgedBy),
  }));
}

/**
 * A search exercises all parts up to its own. So it is that of the last part before the first that is not attempted.
 * Each lab of the tutorial has its own.
 */
function searchedParts(rubric: Rubric, graded: Graded): Part[] {
  const gap = rubric.parts.findIndex((part) => !isAttempted(graded.submission, part));
  return implementedParts(rubric, graded)
    .filter((part) => part.search && (gap < 0 || rubric.parts.indexOf(part) < gap))
    .slice(hasCheckpoints(rubric) ? 0 : -1);
}

function searchTests(rubric: Rubric, part: Part, { submission, progress }: Graded): RubricTest[] {
  if (part.search === undefined || replacesFallbacks(part, progress)) return [];
  const search = hasCheckpoints(rubric) ? part.search : fittedSearch(part.search, featuresOf(progress));
  const { seeds, clusterRuns, ...shape } = search;
  const cases = progress.get('rules')?.outcome;
  const ignoredRules = cases?.verdict === 'examined' ? (cases.harmlessRules ?? []) : [];
  const seeded: SearchTest = { kind: 'search', part: part.name, search, ignoredRules };
  const isVirtual = isSimulated(progress);
  const searches = seeds > 0 && (isVirtual || isLabNode(submission)) ? [seeded] : [];
  // A raft.go has no server and no files of its own, which a real cluster would test.
  if (isVirtual && isCourse(submission)) return searches;
  // Those of a simulated starter are the lab's. So after a search, only a heavy load is left to try.
  const verdict = progress.get(jobKey(seeded))?.outcome.verdict;
  const kind = isVirtual && (verdict === 'pass' || verdict === 'fail') ? 'load' : 'cluster';
  const runs = Array.from({ length: clusterRuns }, (_, at): PlanTest => ({
    kind: 'plan',
    part: part.name,
    plan: searchPlan(kind, shape, at + 1),
  }));
  return [...searches, ...runs];
}
