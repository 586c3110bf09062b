/** `raft-lab verify --part` and `verify --rubric`: runs the tests that grade a node, without points. */
import { commandFor, describeNode, nodeArguments, type NodeSpec, isStarter } from '../cluster/node-spec.ts';
import { diskFaultItems, diskFaultNotice } from '../teach/grade/disk-fault-items.ts';
import { partsLeft, rubricStages } from '../teach/grade/rubric-tests/verify-stages.ts';
import { rubricFor } from '../teach/grade/rubric/read-rubric.ts';
import { withParts, type Part } from '../teach/grade/rubric/rubric.ts';
import { withSavedReproducers } from '../prepare/suites.ts';
import { probeDisks } from '../conformance/stages/probe-disks.ts';
import { readRubricProgress, type SavedProgress } from '../stages/progress.ts';
import type { StageContext } from '../stages/stage.ts';
import { buildTestbed } from '../prepare/build-testbed.ts';
import { clockFor } from '../stages/testbed/testbed.ts';
import type { LocalSimTestbed } from '../sim/stages/sim-testbed.ts';
import type { Subject } from '../stages/verify.ts';
import type { Skip } from '../support/check-outcome.ts';
import { flag } from '../support/lab-command.ts';
import { readSteps } from '../teach/tutorial/steps.ts';
import { withTeachingStep } from '../teach/tutorial/teaching-step.ts';
import { printerFor } from './log-line.ts';
import { showStages } from './show-stages.ts';

interface RubricOptions {
  readonly part?: string;
  /** If set, the call resumes after the items that have passed. */
  readonly rubric?: string;
  readonly fromStart: boolean;
  readonly out?: string;
  readonly json: boolean;
}

export async function verifyRubric(
  spec: NodeSpec,
  context: StageContext,
  options: RubricOptions,
): Promise<number> {
  const { fromStart, json } = options;
  const rubric = withParts(await rubricFor(spec, options.rubric), options.part);
  const isSelected = options.part !== undefined;
  const progress = await progressOf(spec, context.out, options);
  const isResuming = !isSelected && progress?.outcomes.size !== 0;
  const testbed = await buildTestbed(spec, { ...context, buildSeconds: rubric.buildSeconds });
  const noDiskFaults = await announceSkips(partsLeft(rubric.parts, { isSelected, progress }), testbed, json);
  const groups = await rubricStages(testbed, rubric, { isSelected, progress, noDiskFaults }, async (parts) =>
    fromStart ? parts : withSavedReproducers(testbed, context.out, parts),
  );
  const steps = await readSteps();
  const explain: Subject['explain'] =
    spec.program.kind === 'course' ? undefined : (verdict) => withTeachingStep(steps, verdict);
  const command = commandFor('verify', spec, ...flag('--out', options.out));
  const resuming = '\nResuming after the items that have passed. Use --from-start to start over.';
  const { exitCode, screen } = await showStages({ node: testbed.node, explain }, groups, context, {
    title: `Verifying ${describeNode(spec)}${isResuming ? resuming : ''}`,
    rerun: [command, ...flag('--rubric', options.rubric), ...flag('--part', options.part)].join(' '),
    afterPass: [['all stages', `${command}${isStarter(spec) ? ' --all-stages' : ''}`]],
    json,
  });
  // Every item has passed or was skipped, so the next call starts over.
  if (screen === undefined && !isSelected) progress?.outcomes.clear();
  await progress?.save();
  return exitCode;
}

async function progressOf(
  spec: NodeSpec,
  store: string,
  { rubric, out, fromStart }: RubricOptions,
): Promise<SavedProgress | undefined> {
  if (rubric === undefined) return undefined;
  // Defaults are left out, so that naming one finds the same progress.
  const key = [
    ...nodeArguments(spec).filter((word) => word !== '--reference'),
    ...flag('--rubric', rubric === 'default' ? undefined : rubric),
    ...flag('--out', out === 'store' ? undefined : out),
  ];
  const progress = await readRubricProgress(store, key.join(' '));
  if (fromStart) progress.outcomes.clear();
  return progress;
}

/** If this machine cannot inject disk faults, prints the items that need them, and returns the reason. */
async function announceSkips(
  parts: readonly Part[],
  testbed: LocalSimTestbed,
  json: boolean,
): Promise<Skip | undefined> {
  const { node } = testbed;
  const items = diskFaultItems(
    parts,
    node.labSyncsWrites === true,
    (test) => clockFor(testbed, test) === 'virtual',
  );
  const skip = items.length === 0 ? undefined : await probeDisks(node);
  if (skip !== undefined) printerFor(json)(diskFaultNotice(items, skip));
  return skip;
}
