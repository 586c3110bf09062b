/** Stores simulated runs in the context's folder. */
import { join } from 'node:path';
import { describeNode } from '../../cluster/node-spec.ts';
import { nodeRecord, testedNode, type NodeRecord } from '../../results/run-store/node-record.ts';
import type { UnjudgedInfo } from '../../results/run-store/stored-run.ts';
import type { RunMode, SimulatedRun } from '../simulator/simulator.ts';
import { labCommand } from '../../support/lab-command.ts';
import { checkRun } from '../../stages/check-run.ts';
import { createFolder } from '../../stages/open-run.ts';
import type { CheckedRun, StageResult } from '../../stages/result.ts';
import { withReplayCommand } from '../../stages/shrink/replay-command.ts';
import { replayOfFile, saveRunReproducer } from '../../stages/save-reproducer.ts';
import type { StageContext } from '../../stages/stage.ts';
import type { SimulatedInfo, EvidenceSink } from './store.ts';
import { type TestedNode, verifyCommand } from '../../stages/testbed/testbed.ts';
import { writeSimulatedRun } from './write-simulated-run.ts';
import { signedRecord } from '../../results/run-store/signed-record.ts';

export function fileStore(node: TestedNode): EvidenceSink {
  return {
    verifyCommand: (...flags) => verifyCommand({ node }, ...flags),
    saveRun: (...args) => saveRun(node, ...args),
  };
}

/** Returns the `node.json` of a simulated run, which never has a container. */
export function simulatedRecord({ spec, program }: TestedNode, simulated: RunMode): NodeRecord {
  const source = spec.program.kind === 'course' ? { ...spec.program, image: undefined } : program;
  return { ...nodeRecord({ spec, program: source, kind: 'process' }), simulated };
}

async function saveRun(
  node: TestedNode,
  context: StageContext,
  run: SimulatedRun,
  { mode, details, name, fixed }: SimulatedInfo,
): Promise<StageResult<CheckedRun>> {
  const { spec } = node;
  const record = signedRecord(simulatedRecord(node, mode), context.out);
  const usualName = mode.invariants === true ? 'sim' : `sim-${spec.program.kind}`;
  const runId = await createFolder(context.out, { plan: run.plan, name, fixed }, usualName, record);
  const directory = join(context.out, runId);
  await writeSimulatedRun(directory, run);
  const info: UnjudgedInfo = {
    runId,
    directory,
    cluster: 'sim',
    node: testedNode(record),
    tested: describeNode(spec),
    command: labCommand,
    replay: fixed?.replay ?? replayOfFile(directory, spec, context),
    durationsMs: { start: 0, run: Math.round(run.virtualSeconds * 1_000) },
    ...details,
    shrunkScenario:
      details.shrunkScenario && withReplayCommand(details.shrunkScenario, directory, spec, context),
  };
  return checkRun(run, info, context, run.judgement, async () =>
    replayOfFile(await saveRunReproducer(directory, run.plan, record), spec, context),
  );
}
