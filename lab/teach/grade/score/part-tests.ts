/** Collects the results of a part's tests, and decides which of them are its functional tests. */
import type { Item, Part, Rubric } from '../rubric/rubric.ts';
import { isCourse } from '../submission/submission.ts';
import type { Calculation } from './calculation.ts';
import { checksOfItem, testFor } from '../rubric-tests/item-tests.ts';
import { counterexampleResults, isHandwritten, aimedResults } from './counterexample-results.ts';
import { listTests } from '../rubric-tests/list-tests.ts';
import { isOfSearch } from '../rubric-tests/rubric-test.ts';
import { unmapped } from './item-score.ts';
import type { ItemFinding } from './item-status.ts';
import { gradedItems, implementedParts, isGradedByHarm, type Graded } from '../rubric-tests/graded-parts.ts';
import {
  combined,
  failuresIn,
  type ScoredFailure,
  isDecided,
  resultOfRun,
  resultsOfCourseTests,
  resultsOfItem,
  type GradedTest,
} from './test-results.ts';
import { withAimedSearch } from './aimed-results.ts';
import { hasOwnMessages, steppedNames, wasStepped } from '../rubric-tests/stepped-tests.ts';
import { chargingOnce, losesData } from './runs-beside-scenarios.ts';

export interface PartTests extends Pick<Calculation, 'source'> {
  readonly part: Part;
  /** Every test that ran for the part. */
  readonly all: readonly GradedTest[];
  /** The functional tests that passed or failed. */
  readonly functional: readonly GradedTest[];
  /** The failures that can set a cap, in this part or another. */
  readonly capping: readonly ScoredFailure[];
  readonly feedback?: readonly ItemFinding[];
  /** A test without whose result the part cannot be graded. */
  readonly gap: GradedTest | undefined;
}

export function testsOfParts(rubric: Rubric, graded: Graded): PartTests[] {
  return isGradedByHarm(rubric, graded)
    ? implementedParts(rubric, graded).map((part) => testsByHarm(part, graded))
    : testsByItems(rubric, graded);
}

function testsByHarm(part: Part, { progress }: Graded): PartTests {
  const own = [...counterexampleResults(part, progress), ...aimedResults(part, progress)];
  const course = resultsOfCourseTests(part, progress);
  const feedback = part.items
    .flatMap((item) => (item.kind === 'rules' ? checksOfItem(item, progress) : []))
    .filter(({ outcome }) => outcome === 'fail')
    .map((check) => withAimedSearch(check, progress))
    .concat(own.flatMap((result) => result.feedback ?? []));
  const common = { part, feedback, all: [...own, ...(course ?? [])], capping: failuresIn(own) };
  const spoiled = common.all.find(({ outcome }) => outcome === 'spoiled');
  if (course !== undefined) return { ...common, source: 'course tests', functional: course, gap: spoiled };
  const scenarios = own.filter(isHandwritten);
  return {
    ...common,
    source: 'scenarios',
    functional: scenarios.filter(isDecided),
    gap: spoiled ?? gapIn(scenarios),
  };
}

function testsByItems(rubric: Rubric, graded: Graded): PartTests[] {
  const { submission, progress } = graded;
  const searches = listTests(rubric, graded).filter(isOfSearch);
  const parts = implementedParts(rubric, graded);
  const scenariosOf = (part: Part): GradedTest[] =>
    counterexampleResults(part, progress, hasOwnMessages(graded) ? steppedNames(part) : part.scenarios);
  const asRun = wasStepped(progress)
    ? chargingOnce(failuresIn(parts.flatMap(scenariosOf)).some(losesData))
    : (run: GradedTest) => run;
  let hasFailed = false;
  return parts.map((part) => {
    const ran = gradedItems(part, submission).map((item) => {
      const results = resultsOf(part, item, graded);
      return { item, results: item.kind === 'contract' ? results : results.map(asRun) };
    });
    hasFailed ||= ran.some(({ results }) => results.some(({ outcome }) => outcome === 'failed'));
    // An unusual, correct design can block a test too. So that counts only after a failure, or in a checkpoint.
    const items = ran.map(({ item: { checkpoint }, results }) => ({
      checkpoint,
      results: hasFailed || checkpoint !== undefined ? results.map(blockedAsFailed) : results,
    }));
    const own = items.flatMap(({ results }) => results);
    const course = resultsOfCourseTests(part, progress);
    const searched = searches
      .filter((test) => test.kind === 'search' || test.kind === 'plan')
      .filter((test) => test.part === part.name)
      .map((test) => asRun(resultOfRun(test.kind === 'plan' ? 'cluster' : 'search', test, progress)));
    const all = [...own, ...(course ?? []), ...searched, ...scenariosOf(part)];
    const capping = failuresIn(all);
    const spoiled = all.find(({ outcome }) => outcome === 'spoiled');
    if (course !== undefined)
      return { part, all, capping, functional: course, source: 'course tests', gap: spoiled };
    const gap = spoiled ?? items.map(({ results }) => gapIn(results)).find((result) => result !== undefined);
    const functional = [...Map.groupBy(items, ({ checkpoint }) => checkpoint)].flatMap(
      ([checkpoint, group]) => {
        const decided = group.flatMap(({ results }) => results).filter(isDecided);
        return checkpoint === undefined ? decided : combined(checkpoint, decided);
      },
    );
    const feedback = all.flatMap((result) => result.feedback ?? []);
    return {
      part,
      all,
      capping,
      functional,
      ...(feedback.length > 0 && { feedback }),
      source: items[0]?.checkpoint === undefined ? 'tests' : 'checkpoints',
      gap,
    };
  });
}

/** A raft.go lacks `rpc` only because the lab cannot map its messages. That must cost no points. */
function resultsOf(part: Part, item: Item, { submission, progress }: Graded): GradedTest[] {
  return isCourse(submission) && testFor(item, progress) === undefined
    ? [{ name: item.name, outcome: 'skipped', why: unmapped.reason, skipped: unmapped }]
    : resultsOfItem(part, item, progress);
}

function blockedAsFailed(result: GradedTest): GradedTest {
  return result.outcome === 'blocked' ? { ...result, outcome: 'failed' } : result;
}

/** As in `verify --part`, an item needs results for more than half of its tests. */
function gapIn(results: readonly GradedTest[]): GradedTest | undefined {
  const open = results.filter((result) => !isDecided(result));
  return 2 * open.length >= results.length ? open[0] : undefined;
}
