/** Presents a selection as a checkpoint: what the node does not do yet is unfinished work, not a skipped test. */
import { listed } from '../check/format.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { catalogue } from '../conformance/api/catalogue.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { inconclusiveStage, type StageResult } from '../stages/result.ts';
import { selectionStage, type SelectionOptions } from '../stages/selection/selection-stage.ts';
import type { Selection } from '../stages/selection/selection.ts';
import type { StageContext } from '../stages/stage.ts';
import { isStarter } from '../stages/verify.ts';
import { jobAttemptsMax } from '../support/overload.ts';
import { checkpointCases } from './checkpoint-cases.ts';

export interface CheckpointResult extends StageResult {
  /** Set if the result is inconclusive for a reason that no earlier step explains. */
  readonly lacks?: 'feature' | 'behaviour' | undefined;
}

export type RunCheckpoint = (context: StageContext, selection: Selection) => Promise<CheckpointResult>;

export function checkpointRunner(node: BuiltNode): RunCheckpoint {
  const run = selectionStage(node);
  // A failed run is not shrunk, because that would use the test cases of later steps.
  const options: SelectionOptions = {
    name: 'features',
    isCoursework: true,
    attempts: jobAttemptsMax,
    runCases: (context, cases, features) =>
      checkpointCases(node, isStarter(node.spec) ? { ...context, starter: { features } } : context, cases),
  };
  return async (context, selection) => {
    const api = catalogue.filter((check) => selection.api.includes(check));
    const result = await run(context, { ...selection, api }, options);
    const { screen, evidence } = result;
    if (evidence.missing !== undefined) return notStarted(evidence.missing);
    if (screen === undefined || evidence.run !== undefined) return result;
    const hasHint = evidence.cases?.evidence.results.some(({ outcome }) => outcome === 'failed') === true;
    return {
      ...result,
      screen: forOneStep(screen),
      lacks: screen.verdict === 'unfinished' && hasHint ? 'behaviour' : undefined,
    };
  };
}

function notStarted(missing: readonly string[]): CheckpointResult {
  const names = listed(missing.map((feature) => `"${feature}"`));
  const reason = `This step is not started. To start it, add ${names} to the features that your node lists.`;
  const stage = inconclusiveStage('features', 'node', reason);
  return { ...stage, screen: { ...stage.screen, verdict: 'unfinished' }, lacks: 'feature' };
}

/** Removes the counts, the general advice and the replay command, which all expect a complete node. */
function forOneStep(screen: FailureScreen): FailureScreen {
  const facts = (screen.facts ?? []).filter(([label]) => label !== 'hint' && label !== 'next');
  return { ...screen, counts: [], facts, replay: undefined };
}
