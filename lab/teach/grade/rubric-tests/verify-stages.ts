/**
 * Turns the tests of a rubric into the stages of `verify --part` and `verify --rubric`. Each part is a stage, in which
 * each item is one check, and runs its share of the listed API checks, test cases and plans.
 */
import { isBeyondLab, lacksFeature, type CheckResult } from '../../../check/check-result.ts';
import { listed } from '../../../check/format.ts';
import { withoutFeatures } from '../../../conformance/harness/outcome.ts';
import { aimedStageName, stageName } from '../../../sim/stages/select-tests.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { asOneCheck } from '../../../stages/findings.ts';
import type { SavedProgress } from '../../../stages/progress.ts';
import {
  exitCodeOf,
  isUnmet,
  skippedChecks,
  skippedStage,
  type StageResult,
} from '../../../stages/result.ts';
import type { StageGroups } from '../../../stages/run-stages.ts';
import { savedReproducerFile } from '../../../stages/saved-failures.ts';
import { untestedOf } from '../../../stages/stage-lines.ts';
import { featureSkip, type Stage, type StageContext } from '../../../stages/stage.ts';
import type { Skip } from '../../../support/check-outcome.ts';
import { itemFileName, type Item, type Part, type Rubric } from '../rubric/rubric.ts';
import { isOfSearch } from './rubric-test.ts';
import { ownCourseTests } from './own-course-tests.ts';
import { Verification } from './verification.ts';

interface PartOptions {
  /** Whether the user asked for these parts. A part that the node does not support is then no pass. */
  readonly isSelected: boolean;
  /** Records the items' outcomes. Unless the parts are selected, the items that have passed do not run again. */
  readonly progress?: SavedProgress | undefined;
  /** Why this machine has no disk faults. An item that was skipped before then stays skipped. */
  readonly noDiskFaults?: Skip | undefined;
}

const keyOf = (part: Part, item: Item): string => `${part.name}/${item.name}`;

/** Returns the parts with the items that are left to run. */
export function partsLeft(parts: readonly Part[], { isSelected, progress }: PartOptions): Part[] {
  const isLeft = (part: Part, item: Item): boolean =>
    isSelected || progress?.outcomes.get(keyOf(part, item)) !== 'passed';
  return parts
    .map((part) => ({ ...part, items: part.items.filter((item) => isLeft(part, item)) }))
    .filter(({ items }) => items.length > 0);
}

/** @param extendParts adds to the stages of the parts */
export async function rubricStages(
  testbed: SimTestbed,
  rubric: Rubric,
  options: PartOptions,
  extendParts = (parts: StageGroups): Promise<StageGroups> => Promise.resolve(parts),
): Promise<StageGroups> {
  const verification = new Verification(testbed, rubric, options.isSelected);
  return [
    ...openingStages(verification),
    ...(verification.isSimulated ? await ownCourseTests(testbed.node.spec, rubric) : []),
    ...(await extendParts(partStages(verification, options))),
    ...closingStages(verification),
  ];
}

/** Returns the stages that precede the parts. The first of them that runs finds the node's features. */
function openingStages(verification: Verification): StageGroups {
  const stageOf = (name: string, kind: 'contract' | 'counterexamples'): Stage => ({
    name,
    isNeeded: () => verification.tests().some((test) => test.kind === kind),
    async run(context) {
      const test = () => verification.openingTest(kind);
      const result = await verification.runAll(context, test, { name });
      return verification.knowsFeatures() ? result : { ...result, blocks: true };
    },
  });
  return [[stageOf('api', 'contract')], [stageOf(stageName, 'counterexamples')]];
}

/** Returns the stages that follow the parts. */
function closingStages(verification: Verification): StageGroups {
  const aimed = () => verification.dueTest((test) => test.kind === 'aimed');
  const ofSearch = () => verification.dueTest(isOfSearch);
  const searchOptions = { name: 'search', run: { name: 'cluster', checkName: 'cluster' } };
  return [
    [
      {
        name: aimedStageName,
        isVirtual: true,
        isNeeded: () => aimed() !== undefined,
        run: (context) => verification.runAll(context, aimed, { name: aimedStageName }),
      },
    ],
    [
      {
        name: 'search',
        isNeeded: () => ofSearch() !== undefined,
        run: (context) => verification.runAll(context, ofSearch, searchOptions),
      },
    ],
  ];
}

function partStages(verification: Verification, options: PartOptions): StageGroups {
  const { rubric, testbed } = verification;
  const { isSelected, progress, noDiskFaults } = options;
  const fileName = (part: Part, item: Item): string => itemFileName(rubric.parts, part.name, item.name);

  async function resultOf(context: StageContext, { part, item }: PartItem, folder: string) {
    const { name } = item;
    const missing = verification.missingFeatures(part, item);
    if (missing.length > 0)
      return skippedStage(name, 'feature', featureSkip(testbed.node, withoutFeatures(missing)));
    if (!isSelected && noDiskFaults !== undefined && progress?.outcomes.get(keyOf(part, item)) === 'skipped')
      return skippedStage(name, 'machine', noDiskFaults);
    return verification.runItem(context, part, item, {
      name,
      folder,
      reproducerFile: savedReproducerFile(context.out, fileName(part, item)),
      run: { name: `${part.name}-${name}`, checkName: name },
    });
  }

  async function runItem(context: StageContext, each: PartItem, folder: string): Promise<StageResult> {
    const key = keyOf(each.part, each.item);
    const result = await resultOf(context, each, folder);
    const check = checkOfItem(each.item.name, result, isSelected);
    progress?.outcomes.delete(key);
    if (check.outcome === 'passed' || (check.outcome === 'skipped' && isBeyondLab(check)))
      progress?.outcomes.set(key, check.outcome);
    await progress?.save();
    const gaps = skippedChecks(result).filter((skip) => !lacksFeature(skip) && check.outcome === 'passed');
    return { ...result, checks: [check, ...gaps] };
  }

  let hasEnded = false;
  const left = partsLeft(rubric.parts, options).flatMap((part) => part.items.map((item) => ({ part, item })));
  return [...Map.groupBy(left, ({ part }) => part.name)].map(([name, all]) => {
    const graded = (): PartItem[] => all.filter(({ part, item }) => verification.isGraded(part, item));
    return [
      {
        name,
        savedAs: all.map(({ part, item }) => fileName(part, item)),
        // The items' test cases name the rule and the line, so they run after a counterexample too.
        isVirtual: verification.isSimulated,
        isNeeded: () => !hasEnded && graded().length > 0,
        async run(context) {
          const result = await runPart(context, graded(), runItem);
          hasEnded = result.blocks === true;
          // The aimed search says whether the violation that has ended the parts costs points.
          return verification.tests().some(({ kind }) => kind === 'aimed')
            ? { ...result, blocks: false }
            : result;
        },
      },
    ];
  });
}

interface PartItem {
  readonly part: Part;
  readonly item: Item;
}

/** An item is skipped if this machine could not run at least half of its tests. */
function checkOfItem(name: string, result: StageResult, isSelected: boolean): CheckResult {
  const impossible = skippedChecks(result).filter(isBeyondLab);
  const passed = result.checks.filter(({ outcome }) => outcome === 'passed');
  const isSkipped = !isUnmet(result) && impossible.length >= Math.max(1, passed.length);
  const check = asOneCheck(name, isSkipped ? impossible : result.checks);
  return check.outcome === 'skipped' ? { ...check, isRequired: isSelected || !lacksFeature(check) } : check;
}

/** Runs the items until one fails. Test cases come first, because they are fast and name the violated rule. */
async function runPart(
  context: StageContext,
  items: readonly PartItem[],
  runItem: (context: StageContext, item: PartItem, folder: string) => Promise<StageResult>,
): Promise<StageResult> {
  const checks: CheckResult[] = [];
  const results: StageResult[] = [];
  let open: StageResult | undefined;
  const rank = ({ item }: PartItem): number => (item.kind === 'rules' ? 0 : 1);
  for (const each of items.toSorted((a, b) => rank(a) - rank(b))) {
    const summary = `${each.item.name}: ${each.item.says}`;
    context.onProgress?.(summary);
    // The report of an inconclusive item must stay.
    const folder = open === undefined ? 'conformance' : 'later-items';
    const result = await runItem({ ...context, onProgress: undefined }, each, folder);
    checks.push(...result.checks);
    results.push(result);
    if (!isUnmet(result)) continue;
    if (exitCodeOf(result) !== 3) return { ...result, checks, summary, blocks: true };
    open ??= { ...result, summary };
  }
  const ofItems = checks.filter((check) => items.some(({ item }) => item.name === check.name));
  return { summary: summarize(ofItems), evidence: undefined, ...open, checks, untested: untestedOf(results) };
}

function summarize(checks: readonly CheckResult[]): string {
  const named = (outcome: CheckResult['outcome']): string[] =>
    checks.filter((check) => check.outcome === outcome).map(({ name }) => name);
  const [passed, skipped] = [named('passed'), named('skipped')];
  if (passed.length === 0) return skippedChecks({ checks })[0]?.reason ?? '';
  return `${listed(passed)} passed${skipped.length === 0 ? '' : `; ${listed(skipped)} skipped`}`;
}
