/** Replays the reproducers that an earlier call of `verify` has saved, and deletes those that pass. */
import { notReplayed } from '../../stages/last-failure.ts';
import { countExpected, outcomeOf, type StageResult } from '../../stages/result.ts';
import { deleteSavedFailure } from '../../stages/saved-failures.ts';
import type { Stage, StageContext } from '../../stages/stage.ts';
import type { LocalTestbed } from '../../stages/testbed/testbed.ts';
import { LabError } from '../../support/lab-error.ts';
import { readReproducer, type Reproducer } from '../reproducer/reproducer.ts';
import { NodeNotTestable } from '../fixture/node-not-testable.ts';
import type { CaseSimulator } from './case-simulator.ts';
import { replayStage } from './replay-stage.ts';
import { concludeCheck } from '../../check/check-result.ts';
import { screenOf } from '../../stages/findings.ts';

/** @throws LabError `usage` if a file is damaged */
export function savedReplays(
  testbed: LocalTestbed<CaseSimulator>,
  files: readonly string[],
): Promise<Stage['run'][]> {
  return Promise.all(
    files.map(async (file): Promise<Stage['run']> => {
      const reproducer = await readReproducer(file);
      return (context) => replaySaved(testbed, context, file, reproducer);
    }),
  );
}

async function replaySaved(
  testbed: LocalTestbed<CaseSimulator>,
  context: StageContext,
  file: string,
  reproducer: Reproducer,
): Promise<StageResult> {
  const [first] = reproducer.steps;
  const failed = first?.do === 'question' ? first.name : reproducer.mistake;
  let stage;
  try {
    stage = await replayStage(testbed, context, { file, reproducer });
  } catch (error) {
    if (error instanceof LabError && error.code === 'usage') return notReplayed(file, error.message);
    throw error;
  }
  const { result, obstacle } = stage.evidence;
  if (obstacle !== undefined)
    return notReplayed(file, obstacle instanceof NodeNotTestable ? obstacle.why : obstacle.reason);
  if (result.outcome === 'skipped') return { ...stage, summary: result.reason };
  if (result.outcome === 'inconclusive') return { ...stage, summary: screenOf(stage)?.headline ?? '' };
  if (outcomeOf(stage) === 'failed') {
    const checks = stage.checks.map((check) => ({ ...check, failedTest: failed }));
    return { ...stage, checks, summary: `not fixed: ${failed}` };
  }
  await deleteSavedFailure({ file });
  const summary = `${countExpected(stage) > 0 ? 'fails as expected' : 'fixed'}: ${failed}`;
  return { checks: [concludeCheck(file, { replays: 1 })], summary, evidence: stage.evidence };
}
