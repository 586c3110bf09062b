/** Turns the parts of a rubric into stages, for `raft-lab drill` and `raft-lab verify --part`. */
import { listed } from '../../check/format.ts';
import { reproducerOfRun } from '../../conformance/shrink/reproducer-of-run.ts';
import { startDrill, type Drill, type ItemResult } from '../../grade/drill/drill.ts';
import { saveFailedCase, savedReproducerFile } from '../../grade/drill/saved-reproducers.ts';
import { withoutFeatures } from '../../conformance/harness/outcome.ts';
import type { Item, Part, Rubric } from '../../grade/rubric/rubric.ts';
import type { ItemStatus } from '../../grade/score/item-status.ts';
import { LabError, usage } from '../../support/lab-error.ts';
import { itemFailure } from './item-failure.ts';
import type { NotTested, ShowProgress, Stage, StageContext, StageOutcome, StageResult } from './stage.ts';

interface RubricOptions {
  /** Whether the user asked for these parts. A part that the node does not support is then no pass. */
  readonly isSelected: boolean;
  readonly onResult?: (part: Part, item: Item, status: ItemStatus) => Promise<void>;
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

export async function rubricStages(
  context: StageContext,
  parts: readonly Part[],
  options: RubricOptions,
): Promise<Stage[]> {
  const drill = startDrill(await context.node(), context.out, context.signal);
  return parts.map((part) => ({
    name: part.name,
    run: (showProgress) => runPart(context, drill, part, { ...options, showProgress }),
  }));
}

const outcomes: Readonly<Record<ItemStatus['state'], StageOutcome>> = {
  earned: 'passed',
  lost: 'failed',
  unsupported: 'skipped',
  skipped: 'skipped',
  'not-graded': 'inconclusive',
  pending: 'inconclusive',
};

/** Runs the items of a part until one fails or is inconclusive. */
async function runPart(
  context: StageContext,
  drill: Drill,
  part: Part,
  { isSelected, onResult, showProgress }: RubricOptions & { readonly showProgress: ShowProgress },
): Promise<StageResult> {
  const missing = drill.missingFeaturesFor(part);
  if (missing.length > 0) {
    const skip = withoutFeatures(missing);
    const notTested = [{ what: part.name, ...skip }];
    return { outcome: 'skipped', exitCode: isSelected ? 3 : 0, summary: skip.reason, notTested };
  }
  const items: Record<string, StageOutcome> = {};
  const notTested: NotTested[] = [];
  let isIncomplete = false;
  for (const item of drill.inOrder(part)) {
    showProgress(`${item.name}: ${item.says}`);
    const result = await drill.try(part, item);
    if (result === undefined) throw new LabError('interrupted', `interrupted during ${item.name}`);
    const { status, exitCode } = result;
    await onResult?.(part, item, status);
    items[item.name] = outcomes[status.state];
    if (exitCode !== 0) {
      const file = savedReproducerFile(context.out, `${part.name}-${item.name}`);
      const explained = await withReproducer(context, result, file, showProgress);
      // A run in which the node did too little loses its points, but it is no evidence of a bug.
      const outcome = exitCode === 1 || exitCode === 2 ? 'failed' : 'inconclusive';
      return {
        outcome,
        exitCode,
        summary: `${item.name}: ${item.says}`,
        notTested,
        blocks: true,
        items: { ...items, [item.name]: outcome },
        ...itemFailure(context, part, explained, file),
      };
    }
    if (status.state === 'skipped') notTested.push({ what: item.name, ...status.skipped });
    if (status.state === 'unsupported') notTested.push({ what: item.name, ...unsupported(status.why) });
    isIncomplete ||= status.state === 'skipped' || (status.state === 'unsupported' && isSelected);
  }
  const passed = Object.keys(items).filter((name) => items[name] === 'passed');
  const rest = { exitCode: isIncomplete ? 3 : 0, items, notTested } as const;
  if (passed.length === 0) return { outcome: 'skipped', summary: notTested[0]?.reason ?? '', ...rest };
  const skipped = notTested.length === 0 ? '' : `; ${listed(notTested.map(({ what }) => what))} skipped`;
  return { outcome: 'passed', summary: `${listed(passed)} passed${skipped}`, ...rest };
}

function unsupported(why: string): Omit<NotTested, 'what'> {
  const reason = why.replace(/^(?:Not tried|Skipped): /, '');
  return { reason, remedy: 'The optional features are described in docs/contract.md.' };
}

/** Saves a reproducer for a failed rubric item. For a run, the result then includes its steps. */
async function withReproducer(
  context: StageContext,
  result: ItemResult,
  file: string,
  logLine: ShowProgress,
): Promise<ItemResult> {
  const { record, signal } = context;
  const { run, status, results = [] } = result;
  if (run === undefined) {
    if (results.length > 0) await saveFailedCase(file, status, record);
    return result;
  }
  const reproducer = await reproducerOfRun(run.judgement, await context.node(), {
    file,
    record,
    signal,
    logLine,
  });
  return reproducer === undefined
    ? result
    : { ...result, run: { ...run, info: { ...run.info, reproducer } } };
}
