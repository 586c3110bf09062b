/** Tries the failure of an earlier call first, and says whether it is fixed. */
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { concludeCheck } from '../check/check-result.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { LabError } from '../support/lab-error.ts';
import { readText } from '../support/read-text.ts';
import { failedName, findingsIn, withRunFindings } from './findings.ts';
import { runCopies } from './pool/run-copies.ts';
import { countExpected, outcomeOf, skippedChecks, skippedStage, type StageResult } from './result.ts';
import type { StageGroups } from './run-stages.ts';
import {
  deleteSavedFailure,
  savedReproducersOf,
  savedRerunOf,
  saveRerun,
  type Rerun,
} from './saved-failures.ts';
import { planOfFailedScenario } from './shrink/failed-scenario-plan.ts';
import type { Stage, StageContext } from './stage.ts';
import type { LocalTestbed } from './testbed/testbed.ts';

type RecordedNode = Parameters<typeof nodeRecord>[0];

/** Returns the stages that replay the reproducers in these files. */
export type ReplayStages = (saved: readonly string[]) => Promise<Stage['run'][]>;

/** Puts a replay before the stages for each reproducer or scenario that one of them saved in an earlier call. */
export async function withSavedFailures(
  testbed: LocalTestbed,
  out: string,
  groups: StageGroups,
  replaysOf: ReplayStages,
): Promise<StageGroups> {
  const names = groups.flat().flatMap(({ name, savedAs = [name] }) => savedAs);
  const saved = await savedReproducersOf(out, nodeRecord(testbed.node), names);
  const replays = (saved.length === 0 ? [] : await replaysOf(saved)).map((run): Stage[] => [
    { name: 'last failure', run },
  ]);
  for (const name of names) {
    const { scenario, failed = name } = (await savedRerunOf(out, nodeRecord(testbed.node), name)) ?? {};
    if (scenario !== undefined && existsSync(join(out, scenario)))
      replays.push([
        {
          name: 'last failure',
          run: (context) => rerunScenario(testbed, context, join(out, scenario), failed),
        },
      ]);
  }
  return [...replays, ...groups];
}

/** The other stages need the rest of the command's time. */
const rerunMs = 45_000;

async function rerunScenario(
  { node }: LocalTestbed,
  context: StageContext,
  file: string,
  failed: string,
): Promise<StageResult> {
  let stage;
  try {
    const plan = planOfFailedScenario(
      await readText(file, 'the scenario', 1),
      await readStoredPlan(join(dirname(file), 'plan.json')),
    );
    stage = await runCopies(node, context, { plan, diskFaultsOptional: true }, rerunMs);
  } catch (error) {
    if (error instanceof LabError && error.code === 'usage') return notReplayed(file, error.message);
    throw error;
  }
  if (outcomeOf(stage) === 'failed') {
    const findings = findingsIn(stage).map((finding) => ({ ...finding, scenario: file }));
    return { ...withRunFindings(stage, findings), summary: `not fixed: ${failedName(stage)}` };
  }
  if (outcomeOf(stage) !== 'passed') return notReplayed(file, stage.summary);
  const summary = `${countExpected(stage) > 0 ? 'fails as expected' : 'no longer fails'}: ${failed}`;
  return { checks: [concludeCheck(file, { replays: 1 })], summary, evidence: undefined };
}

/** If the node no longer starts, or no longer has a feature, the stages that follow report that. */
export function notReplayed(file: string, reason: string): StageResult {
  return skippedStage(file, 'feature', {
    reason,
    remedy: 'Delete the file if it no longer applies to your node.',
  });
}

/**
 * Handles the failures that have no reproducer file: an API check, a simulated run, and a run that could not be
 * shrunk. The group of a stage that failed like that is moved to the front, and the stage starts with the same seed.
 * Stages in virtual time all run anyway, and keep their order, because each takes the earlier findings into account.
 */
export async function withReruns(node: RecordedNode, out: string, groups: StageGroups): Promise<StageGroups> {
  const record = nodeRecord(node);
  const reruns = new Map<string, Awaited<ReturnType<typeof savedRerunOf>>>();
  for (const { name } of groups.flat()) reruns.set(name, await savedRerunOf(out, record, name));
  const remembering = (stage: Stage): Stage => ({
    ...stage,
    async run(context) {
      const rerun = reruns.get(stage.name);
      const result = await stage.run(context, rerun?.seed);
      const outcome = outcomeOf(result);
      if (outcome !== 'failed' && (outcome !== 'passed' || context.signal.aborted)) return result;
      if (rerun !== undefined) await deleteSavedFailure(rerun);
      const scenario = result.run?.results.cluster === 'sim' ? undefined : findingsIn(result)[0]?.scenario;
      if (outcome === 'failed' && (await savedReproducersOf(out, record, [stage.name])).length === 0)
        await saveRerun(out, stage.name, {
          node: record.node,
          failed: failedName(result) ?? stage.name,
          seed: result.seed,
          scenario: scenario && relative(out, scenario),
        });
      return rerun === undefined
        ? result
        : { ...result, summary: `${comparedWith(rerun, result)}${result.summary}` };
    },
  });
  const hasRerun = (group: readonly Stage[]): number =>
    Number(group.some(({ name, isVirtual }) => isVirtual !== true && reruns.get(name) !== undefined));
  return groups.toSorted((a, b) => hasRerun(b) - hasRerun(a)).map((group) => group.map(remembering));
}

/** Says what became of the earlier failure. Returns an empty text if the new result does not tell. */
function comparedWith(earlier: Rerun, result: StageResult): string {
  // A run depends on timing, or on the exact code, so a seed that passes now does not prove a fix.
  if (earlier.scenario !== undefined) return '';
  if (earlier.seed !== undefined)
    return result.seed === earlier.seed ? 'not fixed: ' : `seed ${earlier.seed} no longer fails; `;
  if (skippedChecks(result).some(({ name }) => name === earlier.failed))
    return `now skipped: ${earlier.failed}; `;
  if (outcomeOf(result) === 'passed') return `fixed: ${earlier.failed}; `;
  return failedName(result) === earlier.failed ? 'not fixed: ' : '';
}
