/** Replays a reproducer from a user's test, as a regression test for a bug that was found earlier. */
import { describeNode } from '../cluster/node-spec.ts';
import { renderReplay, renderSteps } from '../conformance/report/render-reproducer.ts';
import { readReproducer } from '../conformance/reproducer/reproducer.ts';
import { compareSuite } from '../conformance/fixture/expected-results.ts';
import { replayStage } from '../conformance/stages/replay-stage.ts';
import { screenOf } from '../stages/findings.ts';
import { countExpected } from '../stages/result.ts';
import { printComparison } from './print-comparison.ts';
import { requireTestable, withNode, type ConformanceSettings } from './run-conformance-tests.ts';
import { renderScreen } from './run-history.ts';
import { ReproducerResult } from './case-results.ts';

/**
 * Replays a file from `replay --shrink` against the node, which must list the feature `rpc` (docs/reference/rpc.md).
 * @throws LabError `usage` if the file is invalid or the node does not start
 */
export async function replayReproducer(
  file: string,
  settings: Omit<ConformanceSettings, 'only'> = {},
): Promise<ReproducerResult> {
  const reproducer = await readReproducer(file);
  return withNode(settings, async (testbed, context) => {
    const stage = await replayStage(testbed, context, { file, reproducer });
    requireTestable(stage, stage.evidence);
    const { result } = stage.evidence;
    printComparison(compareSuite(context.expected, [result]));
    const outcome = renderReplay(result, result.ms, countExpected(stage) > 0);
    const plain = [renderSteps(reproducer), outcome, `      tested ${describeNode(testbed.node.spec)}`].join(
      '\n',
    );
    const screen = screenOf(stage);
    return new ReproducerResult(stage, screen === undefined ? plain : renderScreen(screen));
  });
}
