/** `replay` and `test --plan` for a scenario with separate clocks. Only such a file loads the stages, which is slow. */
import { commandFor, describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { VerifyOutcome } from '../stages/run-stages.ts';
import type { Stage } from '../stages/stage.ts';
import { shellWord } from '../support/shell-word.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import type { RunFlags } from './run-options.ts';
import type { Simulator } from '../sim/index.ts';
import type { Testbed } from '../stages/testbed/testbed.ts';

export interface ClockedFile {
  readonly file: string;
  readonly scenario: Scenario;
  readonly testbed: Testbed<Simulator>;
}

export async function clockedTestbed(spec: NodeSpec): Promise<Testbed<Simulator>> {
  const { buildClockedTestbed } = await import('../prepare/build-testbed.ts');
  using interrupt = interruptSignal('stopping');
  return await buildClockedTestbed(spec, { signal: interrupt.signal, logLine });
}

export async function runClockedFile(
  { file, scenario, testbed }: ClockedFile,
  { out, json }: RunFlags,
  signal: AbortSignal,
): Promise<VerifyOutcome> {
  const { scenarioFileStage } = await import('../sim/index.ts');
  const { showStages } = await import('./show-stages.ts');
  const { node } = testbed;
  const context = { out: await openResultsFolder(out), signal, logLine };
  const rerun = commandFor(`replay ${shellWord(file)}`, node.spec);
  const stage: Stage = {
    name: 'scenario',
    run: (inner) => scenarioFileStage(testbed, inner, { file, scenario }),
  };
  return await showStages({ node }, [[stage]], context, {
    title: `Running ${file} on ${describeNode(node.spec)}, with separate clocks`,
    rerun,
    afterPass: [],
    json,
  });
}
