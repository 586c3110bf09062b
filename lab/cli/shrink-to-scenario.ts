/** `raft-lab replay --shrink`, where its result is a scenario. */
import { withExpectedFailures } from '../check/expected/compare-run.ts';
import type { Judgement } from '../check/verdict.ts';
import type { NodeOptions } from '../cluster/node-spec.ts';
import { buildNode } from '../prepare/build-node.ts';
import { describeReproducer } from '../results/report/failed-scenario.ts';
import type { ShrunkScenario } from '../results/report/run-info.ts';
import { checkRun } from '../stages/check-run.ts';
import { nodeOfRun, recordedNotice, recordOfRun } from '../prepare/recorded-node.ts';
import { withReplayCommand } from '../stages/shrink/replay-command.ts';
import { shrinkInSimulator } from '../sim/stages/shrink-in-simulator.ts';
import { shrinkOnClusters } from '../stages/shrink/shrink-on-clusters.ts';
import { describeWait } from '../stages/shrink/shrink-scenario.ts';
import type { StageContext } from '../stages/stage.ts';
import { buildVirtualTestbed } from '../prepare/build-testbed.ts';
import type { CheckedRun } from '../stages/result.ts';
import { signatures } from '../support/lab-files.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { replaceFile } from '../support/replace-file.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine, printLine } from './log-line.ts';
import { storedInfo } from './report.ts';
import { withShrunkRun } from '../stages/shrink/shrunk-run.ts';

interface Request extends Pick<StageContext, 'expected'>, Pick<NodeOptions, 'env'> {
  readonly ms: number;
  /** Where a copy of the scenario is written. */
  readonly copy: string | undefined;
}

/** Shrinks a stored run on its own node and host, and saves the scenario with it. Returns whether there is one. */
export async function shrinkToScenario(
  folder: string,
  judgement: Judgement,
  { ms, copy, expected, env = {} }: Request,
): Promise<boolean> {
  const record = await recordOfRun(folder);
  const spec = await nodeOfRun(folder, record, { env }, logLine);
  if (copy !== undefined) await openOutputFile(copy, '--out', signatures.shrunkScenario);
  logLine(recordedNotice(folder, spec));
  using interrupt = interruptSignal('stopping');
  const context = { out: folder, signal: interrupt.signal, expected, logLine };
  logLine(describeWait(ms), 'progress');
  const failed = withExpectedFailures(judgement, expected);
  let shrunk: ShrunkScenario;
  let example: CheckedRun | undefined;
  if (record?.simulated === undefined)
    ({ shrunk, example } = await shrinkOnClusters(await buildNode(spec, context), context, failed, ms));
  else {
    const { simulator } = await buildVirtualTestbed({ ...spec, cluster: 'auto' }, context);
    shrunk = await shrinkInSimulator(simulator, context, { judgement: failed, mode: record.simulated }, ms);
  }
  const shrunkScenario = withReplayCommand(shrunk, folder, spec, context);
  if ('reason' in shrunkScenario) {
    logLine(`The run cannot be shrunk: ${shrunkScenario.reason}.`);
    return false;
  }
  const { facts } = judgement;
  const checked = await checkRun(facts, await storedInfo(folder, facts.history), context, judgement);
  await withShrunkRun(checked, shrunkScenario, example, context);
  if (copy !== undefined) await replaceFile(copy, shrunkScenario.text);
  printLine(
    `${shrunkScenario.text}\n${describeReproducer(shrunkScenario)} To replay it: ${shrunkScenario.replay}`,
  );
  return true;
}
