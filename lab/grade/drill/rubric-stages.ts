/** Turns the parts of a rubric into stages, for `raft-lab drill` and `raft-lab verify --part`. */
import { listed } from '../../check/format.ts';
import type { BuiltNode } from '../../cluster/choose-cluster.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { withoutFeatures } from '../../conformance/harness/outcome.ts';
import { asRequired, skippedStage, type CheckResult, type StageResult } from '../../stages/result.ts';
import type { StageGroups } from '../../stages/run-stages.ts';
import { savedReproducerFile } from '../../stages/saved-failures.ts';
import { featureSkip, interrupted, type StageContext } from '../../stages/stage.ts';
import { usage } from '../../support/lab-error.ts';
import { courseRubric, defaultRubric, readRubric } from '../rubric/read-rubric.ts';
import { itemFileName, type Item, type Part, type Rubric } from '../rubric/rubric.ts';
import type { ItemStatus } from '../score/item-status.ts';
import { exitCodeFor } from '../score/judge-item.ts';
import { startDrill, type Drill, type ItemResult } from './drill.ts';
import { itemFailure } from './item-failure.ts';
import { partsLeft } from './passed-items.ts';

interface PartOptions {
  /** The keys of the items that need not run again. */
  readonly done?: ReadonlySet<string>;
  readonly onResult?: (part: Part, item: Item, status: ItemStatus) => Promise<void>;
}

/** Reads the rubric in `file`, or else the built-in one for this kind of node. */
export function rubricFor({ program }: NodeSpec, file?: string): Promise<Rubric> {
  return readRubric(file ?? (program.kind === 'course' ? courseRubric : defaultRubric));
}

/** Returns the names of the parts in a list such as `election,reads`, as the rubric spells them. */
export function partsNamed(list: string | undefined, { parts }: Rubric): string[] | undefined {
  const names = parts.map(({ name }) => name);
  return list?.split(',').map((part) => {
    const found = names.find((name) => name === part.trim().toLowerCase());
    if (found !== undefined) return found;
    throw usage(`Unknown part "${part}". --part takes one of: ${names.join(', ')}.`);
  });
}

/** @param only the parts that the user asked for. A part that the node does not support is then no pass. */
export function partStages(
  node: BuiltNode,
  rubric: Rubric,
  only: readonly string[] | undefined,
  { done = new Set(), onResult }: PartOptions = {},
): StageGroups {
  const shared = { node, rubric, drill: startDrill(node), isSelected: only !== undefined, onResult };
  return partsLeft(rubric, done, only).map((part) => [
    {
      name: part.name,
      savedAs: part.items.map((item) => itemFileName(rubric.parts, part.name, item.name)),
      run: (context) => runPart(context, part, shared),
    },
  ]);
}

interface PartRun {
  readonly node: BuiltNode;
  readonly rubric: Pick<Rubric, 'parts'>;
  readonly drill: Drill;
  readonly isSelected: boolean;
  readonly onResult?: PartOptions['onResult'];
}

/** Runs the items of a part until one fails or is inconclusive. */
export async function runPart(
  context: StageContext,
  part: Part,
  { node, rubric, drill, isSelected, onResult }: PartRun,
): Promise<StageResult> {
  const missing = drill.missingFeaturesFor(part);
  if (missing.length > 0) {
    const skipped = skippedStage(part.name, 'feature', featureSkip(node, withoutFeatures(missing)));
    return isSelected ? asRequired(skipped) : skipped;
  }
  const checks: CheckResult[] = [];
  const gaps: CheckResult[] = [];
  for (const item of drill.inOrder(part)) {
    const summary = `${item.name}: ${item.says}`;
    context.onProgress?.(summary);
    const result = await drill.try({ ...context, onProgress: undefined }, part, item);
    if (context.signal.aborted) throw interrupted(`during ${item.name}`);
    await onResult?.(part, item, result.status);
    const check = checkOfItem(part, item, result, isSelected);
    checks.push(check);
    if (item.kind === 'rules') gaps.push(...gapsOf(item, result));
    if (check.outcome !== 'failed' && check.outcome !== 'inconclusive') continue;
    const file = savedReproducerFile(context.out, itemFileName(rubric.parts, part.name, item.name));
    const explained = await itemFailure(node, context, { part, check, result, file });
    return { ...explained, checks, summary, blocks: true, evidence: result };
  }
  const named = (outcome: CheckResult['outcome']): string[] =>
    checks.filter((check) => check.outcome === outcome).map(({ name }) => name);
  const [passed, skipped] = [named('passed'), named('skipped')];
  const summary =
    passed.length === 0
      ? (checks.find((check) => check.outcome === 'skipped')?.reason ?? '')
      : `${listed(passed)} passed${skipped.length === 0 ? '' : `; ${listed(skipped)} skipped`}`;
  return { checks: [...checks, ...gaps], summary, evidence: undefined };
}

/** Lists what an item that passed could not test. */
function gapsOf({ name }: Item, { status }: ItemResult): CheckResult[] {
  const reasons = status.state === 'earned' ? status.shown.flatMap(({ unchecked = [] }) => unchecked) : [];
  const remedy = 'The other tests of the item passed.';
  return reasons.map((reason) => ({ name, outcome: 'skipped', cause: 'no-evidence', reason, remedy }));
}

function checkOfItem(
  { judgedBy }: Part,
  { name }: Item,
  { status, run }: ItemResult,
  isSelected: boolean,
): CheckResult {
  switch (status.state) {
    case 'earned':
      return { name, outcome: 'passed' };
    case 'skipped': {
      const { reason, remedy } = status.skipped;
      return { name, outcome: 'skipped', cause: 'machine', reason, remedy, isRequired: true };
    }
    case 'unsupported': {
      const remedy = 'The optional features are described in docs/contract.md.';
      return {
        name,
        outcome: 'skipped',
        cause: 'feature',
        reason: status.reason ?? status.why,
        remedy,
        isRequired: isSelected,
      };
    }
    case 'pending':
      return { name, outcome: 'inconclusive', cause: 'lab', reason: 'its tests did not run' };
    case 'lost':
    case 'not-graded': {
      const withoutRun = status.state === 'lost' ? 1 : 4;
      const exitCode = run === undefined ? withoutRun : exitCodeFor(run.evidence.judgement, judgedBy);
      if (exitCode === 1 || exitCode === 2)
        return { name, outcome: 'failed', concern: exitCode === 1 ? 'safety' : 'liveness', seen: status.why };
      // A run in which the node did too little loses its points, but it is no evidence of a bug.
      return { name, outcome: 'inconclusive', cause: exitCode === 4 ? 'lab' : 'node', reason: status.why };
    }
  }
}
