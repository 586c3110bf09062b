/**
 * Keeps a rubric's test cases fixed while a class of students is being graded. A rubric names Raft rules, and
 * a later release of the lab may add test cases for those rules. Leaving out the new test cases keeps
 * finished grades valid, and gives late submissions the same tests.
 */
import { isDeepStrictEqual } from 'node:util';
import { judgesByAll } from '../../../check/judged-by.ts';
import { propertyNames } from '../../../check/verdict.ts';
import { allCases, selectCases } from '../../../conformance/cases/all-cases.ts';
import { isCompiled, upgradePlan } from '../../../formats/plan/scenario/upgrade.ts';
import { topicIn } from '../../../sim/counterexamples/tests.ts';
import { hasCheckpoints, withDigest, type Item, type Part, type Rubric, type RulesItem } from './rubric.ts';

/**
 * Returns `rubric`, limited to the test cases and properties that were used when the class was graded before.
 * @param earlier the rubrics of those earlier gradings, oldest first
 */
export function pinRubric(rubric: Rubric, earlier: readonly Rubric[]): Rubric {
  const parts = rubric.parts.map((part): Part => {
    const before = earlier.flatMap((candidate) => candidate.parts.filter(({ name }) => name === part.name));
    const itemsBefore = before.flatMap(({ items }) => items);
    // In earlier releases, the labs of the tutorial had no search.
    const { search: _, ...unsearched } = part;
    const hadNoSearch = hasCheckpoints(rubric) && isSameWithoutSearch(part, before.at(-1));
    return {
      ...(hadNoSearch ? unsearched : pinScenarios(part, before.at(-1))),
      judgedBy: pinProperties(part.judgedBy, before.at(-1)?.judgedBy ?? []),
      items: part.items.map((item) => pinPlan(pinItem(item, itemsBefore), itemsBefore)),
    };
  });
  return withDigest({ ...rubric, parts });
}

/**
 * Returns the names of the checks that are in `rubric` but not in `pinned`. In the map, test cases are listed
 * under the key `<part name>/<item name>`, and properties under `<part name>`.
 */
export function leftOutBy(pinned: Rubric, rubric: Rubric): ReadonlyMap<string, readonly string[]> {
  const kept = checksOf(pinned);
  const leftOut = [...checksOf(rubric)].map(
    ([key, names]) => [key, names.filter((name) => kept.get(key)?.includes(name) !== true)] as const,
  );
  return new Map(leftOut.filter(([, names]) => names.length > 0));
}

function checksOf({ parts }: Rubric): ReadonlyMap<string, readonly string[]> {
  const checks = new Map<string, readonly string[]>();
  for (const { name, judgedBy, items, search, scenarios } of parts) {
    if (scenarios !== undefined) checks.set(`${name}/scenarios`, [`${scenarios.length} scenarios`]);
    else if (search !== undefined) checks.set(`${name}/search`, [`${search.seeds} seeds`]);
    if (items.some((item) => item.kind === 'plan' || 'otherwise' in item)) checks.set(name, judgedBy);
    for (const item of items) if (item.kind === 'rules') checks.set(`${name}/${item.name}`, item.questions);
  }
  return checks;
}

function isSameWithoutSearch({ items }: Part, before: Part | undefined): boolean {
  return before?.search === undefined && before?.items.at(-1)?.name === items.at(-1)?.name;
}

/** A part that was graded without scenarios also keeps its search, which was longer. */
function pinScenarios(part: Part, before: Part | undefined): Part {
  const { scenarios, ...rest } = part;
  if (scenarios === undefined || before?.points === undefined) return part;
  if (before.scenarios === undefined) return { ...rest, ...(before.search && { search: before.search }) };
  const hasSameTopics = isDeepStrictEqual(
    new Set(scenarios.map(topicIn)),
    new Set(before.scenarios.map(topicIn)),
  );
  return hasSameTopics ? { ...part, scenarios: before.scenarios } : part;
}

function pinProperties(now: readonly string[], before: readonly string[]): readonly string[] {
  return isDeepStrictEqual(now, propertyNames) && judgesByAll(before) ? before : now;
}

/** Earlier releases compiled a scenario file into its plan, and the digests of their jobs cover that form. */
function pinPlan(item: Item, before: readonly Item[]): Item {
  const planItemOf = (each: Item) =>
    each.kind === 'rules' ? each.otherwise : each.kind === 'plan' ? each : undefined;
  const now = planItemOf(item);
  const plan = before
    .flatMap((each) => (each.name === item.name ? (planItemOf(each)?.plan ?? []) : []))
    .findLast((each) => isCompiled(each) && isDeepStrictEqual(upgradePlan(each), now?.plan));
  if (now === undefined || plan === undefined) return item;
  return item.kind === 'rules' ? { ...item, otherwise: { ...now, plan } } : { ...now, plan };
}

function pinItem(item: Item, before: readonly Item[]): Item {
  if (item.kind !== 'rules') return item;
  const same = before
    .filter((candidate) => candidate.kind === 'rules')
    .findLast((candidate) => candidate.name === item.name && namesSameRules(item, candidate));
  return same === undefined ? item : { ...item, questions: same.questions };
}

/** Returns false if the instructor has edited the rubric item's `rules` field since `before` was recorded. */
function namesSameRules({ selectors = [], scope }: RulesItem, before: RulesItem): boolean {
  if (scope !== before.scope) return false;
  if (before.selectors !== undefined) return isDeepStrictEqual(new Set(selectors), new Set(before.selectors));
  // Older journals store the selected test cases, but not the `rules` field itself. Assume that the field is
  // unchanged if:
  // - it still selects every stored test case, and
  // - each of its entries selects at least one stored test case, or selects only advisory test cases.
  const selections = selectors.map(selectCases);
  const cases = allCases.filter(({ name }) => before.questions.includes(name));
  return (
    cases.every((candidate) => selections.some((selected) => selected.includes(candidate))) &&
    selections.every(
      (selected) =>
        cases.some((candidate) => selected.includes(candidate)) ||
        selected.every(({ isAdvice }) => isAdvice === true),
    )
  );
}
