/** `raft-lab verify` in a starter, and `verify --step`: runs checkpoints of the tutorial, and shows the progress. */
import { commandFor, describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import { readProgress } from '../stages/progress.ts';
import type { Verdict } from '../stages/run-stages.ts';
import type { StageContext } from '../stages/stage.ts';
import { buildTestbed } from '../stages/testbed/build-testbed.ts';
import { flag } from '../support/lab-command.ts';
import { checkpointsOf } from '../tutorial/checkpoint.ts';
import { stepLinks } from '../tutorial/step-links.ts';
import { describeSteps, StepStages } from '../tutorial/step-stages.ts';
import { readSteps, stepsNamed } from '../tutorial/steps.ts';
import { printerFor } from './log-line.ts';
import { showStages } from './show-stages.ts';

interface StepOptions {
  readonly step?: string;
  readonly out?: string;
  readonly json: boolean;
}

export async function verifySteps(
  spec: NodeSpec,
  context: StageContext,
  { step, out, json }: StepOptions,
): Promise<number> {
  const steps = await readSteps();
  const selected = step === undefined ? undefined : stepsNamed(step, steps);
  const progress = await readProgress(context.out, 'folder' in spec.program ? spec.program.folder : '.');
  const earlier =
    selected === undefined ? steps.filter(({ id }) => progress.outcomes.get(id) === 'passed') : [];
  const testbed = await buildTestbed(spec, context);
  const stages = new StepStages(steps, checkpointsOf(testbed, { saveLinked: stepLinks }));
  const groups = selected === undefined ? stages.resume(progress) : stages.only(selected);
  const subject = { node: testbed.node, explain: ({ screen }: Verdict) => stages.explain() ?? screen };
  const command = commandFor('verify', spec, ...flag('--out', out));
  const resumed = earlier.length === 0 ? '' : `\nPassed earlier: ${describeSteps(earlier, steps)}`;
  const { exitCode, screen } = await showStages(subject, groups, context, {
    title: `Verifying ${describeNode(spec)}${resumed}`,
    rerun: () => [command, ...flag('--step', step && (stages.next?.id ?? step))].join(' '),
    listsSkipsAtFailure: true,
    screenSoFar: () => stages.explain(),
    afterPass: [],
    json,
  });
  if (selected === undefined && screen === undefined) {
    const end = exitCode === 0 ? 'You have completed the tutorial.' : 'Only the skipped steps are left.';
    printerFor(json)(`\n${end} Now test the whole node: ${command} --all-stages`);
  }
  return exitCode;
}
