/** Turns the parts of a rubric into stages, for `verify --part` and `verify --rubric`. Each item is one check. */
import { isBeyondLab, lacksFeature, type CheckResult } from '../../../check/check-result.ts';
import { listed } from '../../../check/format.ts';
import type { NodeSpec } from '../../../cluster/node-spec.ts';
import type { SavedProgress } from '../../../stages/progress.ts';
import {
  exitCodeOf,
  failedName,
  isUnmet,
  skippedChecks,
  skippedStage,
  type StageResult,
} from '../../../stages/result.ts';
import type { StageGroups } from '../../../stages/run-stages.ts';
import { savedReproducerFile } from '../../../stages/saved-failures.ts';
import { asOneCheck } from '../../../stages/selection/one-check.ts';
import { selectionStage } from '../../stages/selection-stage.ts';
import { untestedOf } from '../../../stages/stage-lines.ts';
import type { StageContext } from '../../../stages/stage.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import type { Skip } from '../../../support/check-outcome.ts';
import { jobAttemptsMax } from '../../../support/overload.ts';
import { itemSelection } from './item-selection.ts';
import { courseRubric, defaultRubric, readRubric } from './read-rubric.ts';
import { itemFileName, type Item, type Part, type Rubric } from './rubric.ts';

interface PartOptions {
  /** The parts that the user asked for. A part that the node does not support is then no pass. */
  readonly only?: readonly string[] | undefined;
  /** Records the items' outcomes. Without `only`, the items that have passed do not run again. */
  readonly progress?: SavedProgress | undefined;
  /** Why this machine has no disk faults. An item that was skipped before then stays skipped. */
  readonly noDiskFaults?: Skip | undefined;
}

/** Reads the rubric in `file`. `default` is the built-in one for this kind of node. */
export function rubricFor({ program }: NodeSpec, file = 'default'): Promise<Rubric> {
  const builtIn = program.kind === 'course' ? courseRubric : defaultRubric;
  return readRubric(file === 'default' ? builtIn : file);
}

const keyOf = (part: Part, item: Item): string => `${part.name}/${item.name}`;

/** Returns the parts with the items to run. The rubric's first item always runs, because all others depend on it. */
export function partsLeft({ parts }: Rubric, { only, progress }: PartOptions): Part[] {
  const isLeft = (part: Part, item: Item): boolean =>
    item === parts[0]?.items[0] ||
    (only?.includes(part.name) ?? progress?.outcomes.get(keyOf(part, item)) !== 'passed');
  return parts
    .map((part) => ({ ...part, items: part.items.filter((item) => isLeft(part, item)) }))
    .filter(({ items }) => items.length > 0);
}

export function partStages(testbed: SimTestbed, rubric: Rubric, options: PartOptions): StageGroups {
  const { only, progress, noDiskFaults } = options;
  const run = selectionStage(testbed);
  const fileName = (part: Part, item: Item): string => itemFileName(rubric.parts, part.name, item.name);

  async function runItem(
    context: StageContext,
    part: Part,
    item: Item,
    folder: string,
  ): Promise<StageResult> {
    const [{ name }, key] = [item, keyOf(part, item)];
    const wasSkipped = only === undefined && progress?.outcomes.get(key) === 'skipped';
    const result =
      wasSkipped && noDiskFaults !== undefined
        ? skippedStage(name, 'machine', noDiskFaults)
        : await run(context, itemSelection(part, item), {
            name,
            folder,
            isCoursework: true,
            attempts: jobAttemptsMax,
            reproducerFile: savedReproducerFile(context.out, fileName(part, item)),
            shrinksFailure: true,
          });
    const check = checkOfItem(name, result, only !== undefined);
    progress?.outcomes.delete(key);
    if (check.outcome === 'passed' || (check.outcome === 'skipped' && isBeyondLab(check)))
      progress?.outcomes.set(key, check.outcome);
    await progress?.save();
    const gaps = skippedChecks(result).filter((skip) => !lacksFeature(skip) && check.outcome === 'passed');
    return { ...result, failed: failedName(result), checks: [check, ...gaps] };
  }

  return partsLeft(rubric, options).map((part) => [
    {
      name: part.name,
      savedAs: part.items.map((item) => fileName(part, item)),
      run: (context) => runPart(context, part, (inner, item, folder) => runItem(inner, part, item, folder)),
    },
  ]);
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
  { items }: Part,
  runItem: (context: StageContext, item: Item, folder: string) => Promise<StageResult>,
): Promise<StageResult> {
  const checks: CheckResult[] = [];
  const results: StageResult[] = [];
  let open: StageResult | undefined;
  for (const item of items.toSorted((a, b) => Number(b.kind === 'rules') - Number(a.kind === 'rules'))) {
    const summary = `${item.name}: ${item.says}`;
    context.onProgress?.(summary);
    // The report of an inconclusive item must stay.
    const folder = open === undefined ? 'conformance' : 'later-items';
    const result = await runItem({ ...context, onProgress: undefined }, item, folder);
    checks.push(...result.checks);
    results.push(result);
    if (!isUnmet(result)) continue;
    if (exitCodeOf(result) !== 3) return { ...result, checks, summary, blocks: true };
    open ??= { ...result, summary };
  }
  const ofItems = checks.filter((check) => items.some(({ name }) => name === check.name));
  return { summary: summarize(ofItems), evidence: undefined, ...open, checks, untested: untestedOf(results) };
}

function summarize(checks: readonly CheckResult[]): string {
  const named = (outcome: CheckResult['outcome']): string[] =>
    checks.filter((check) => check.outcome === outcome).map(({ name }) => name);
  const [passed, skipped] = [named('passed'), named('skipped')];
  if (passed.length === 0) return skippedChecks({ checks })[0]?.reason ?? '';
  return `${listed(passed)} passed${skipped.length === 0 ? '' : `; ${listed(skipped)} skipped`}`;
}
