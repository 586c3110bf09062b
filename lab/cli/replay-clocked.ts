/** `raft-lab replay` for a scenario with separate clocks. */
import { dirname } from 'node:path';
import { commandFor, describeNode } from '../cluster/node-spec.ts';
import { readClockedScenario } from '../formats/plan/scenario/clocked-text.ts';
import { openStore } from '../prepare/own-folders.ts';
import { readNodeRecord } from '../results/run-store/node-record.ts';
import { scenarioFileStage } from '../stages/counterexamples/counterexample-stage.ts';
import { recordedNode } from '../stages/recorded-node.ts';
import type { Stage } from '../stages/stage.ts';
import { buildVirtualTestbed } from '../stages/testbed/build-testbed.ts';
import { shellWord } from '../support/shell-word.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import type { RunOptions } from './run-options.ts';
import { showStages } from './show-stages.ts';

export async function replayClocked(file: string, text: string, options: RunOptions): Promise<number> {
  const scenario = readClockedScenario(text, file);
  const spec = await recordedNode(file, await readNodeRecord(dirname(file)), options);
  using interrupt = interruptSignal('stopping');
  const context = { out: await openStore(options.out), signal: interrupt.signal, logLine };
  const testbed = await buildVirtualTestbed(spec, context);
  const replay = commandFor(`replay ${shellWord(file)}`, spec);
  const stage: Stage = {
    name: 'scenario',
    run: (inner) => scenarioFileStage(testbed, inner, { file, scenario, replay }),
  };
  const { exitCode } = await showStages({ node: testbed.node }, [[stage]], context, {
    title: `Replaying ${file} on ${describeNode(spec)}`,
    rerun: replay,
    afterPass: [],
    json: options.json,
  });
  return exitCode;
}
