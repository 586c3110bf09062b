/** `raft-lab verify` in a starter, and `verify --step`: runs checkpoints of the tutorial, and shows the progress. */
import { join } from 'node:path';
import { commandFor, describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import { showsFailure, type FailureScreen } from '../results/report/failure-screen.ts';
import { readProgress, type SavedProgress } from '../stages/progress.ts';
import type { VerifyOutcome } from '../stages/run-stages.ts';
import { saveTests } from '../stages/save-reproducer.ts';
import type { StageContext } from '../stages/stage.ts';
import { buildTestbed } from '../prepare/build-testbed.ts';
import { flag } from '../support/lab-command.ts';
import { checkpointsOf, withWaivers } from '../teach/tutorial/checkpoint.ts';
import { stepLinks } from '../teach/tutorial/step-links.ts';
import { describeSteps, StepStages } from '../teach/tutorial/step-stages.ts';
import { readSteps, stepsNamed, waiversNamed, type TutorialStep } from '../teach/tutorial/steps.ts';
import { waivedIn, waiverKey } from '../teach/tutorial/waivers.ts';
import { printerFor } from './log-line.ts';
import { showStages } from './show-stages.ts';
import { withTeachingStep } from '../teach/tutorial/teaching-step.ts';
import type { Subject } from '../stages/verify.ts';

interface StepOptions {
  readonly step?: string;
  readonly waive?: string;
  readonly out?: string;
  readonly json: boolean;
}

export async function verifySteps(
  spec: NodeSpec,
  context: StageContext,
  { step, waive, out, json }: StepOptions,
): Promise<number> {
  const steps = await readSteps();
  const selected = step === undefined ? undefined : stepsNamed(step, steps);
  const progress = await readProgress(context.out, 'folder' in spec.program ? spec.program.folder : '.');
  if (waive !== undefined) await saveWaivers(waive, steps, progress);
  const waived = waivedIn(progress.outcomes.keys());
  const earlier =
    selected === undefined ? steps.filter(({ id }) => progress.outcomes.get(id) === 'passed') : [];
  const testbed = await buildTestbed(spec, context);
  const stages = new StepStages(
    steps,
    withWaivers(checkpointsOf(testbed, { saveLinked: stepLinks }), waived),
  );
  const groups = selected === undefined ? stages.resume(progress) : stages.only(selected);
  const command = commandFor('verify', spec, ...flag('--out', out));
  const rerun = (): string => [command, ...flag('--step', step && (stages.next?.id ?? step))].join(' ');
  const explain = (): FailureScreen | undefined => {
    const [screen, name] = [stages.explain(), stages.lastResult?.recommendation];
    if (screen === undefined || name === undefined) return screen;
    return { ...screen, links: [...screen.links, ['to go on', `${rerun()} --waive ${name}`]] };
  };
  const withReproducer = async (verdict: VerifyOutcome): Promise<FailureScreen | undefined> => {
    const [screen, ids] = [explain() ?? verdict.screen, stages.stepsToRepeat];
    if (screen === undefined || ids === undefined || screen.replay !== undefined) return screen;
    if (!showsFailure(screen)) return screen;
    const file = join(context.out, `step-${stages.next?.id}.json`);
    return { ...screen, replay: await saveTests(file, `--step ${ids}`, testbed.node, context) };
  };
  const subject = { node: testbed.node, explain: withReproducer };
  const resumed = earlier.length === 0 ? '' : `\nPassed earlier: ${describeSteps(earlier, steps)}`;
  const { exitCode, screen } = await showStages(subject, groups, context, {
    title: `Verifying ${describeNode(spec)}${resumed}`,
    rerun,
    listsSkipsAtFailure: true,
    screenSoFar: explain,
    afterPass: [],
    json,
  });
  if (selected === undefined && screen === undefined) {
    const end = exitCode === 0 ? 'You have completed the tutorial.' : 'Only the skipped steps are left.';
    printerFor(json)(`\n${end} Now test the whole node: ${command} --all-stages`);
  }
  return exitCode;
}

async function saveWaivers(
  list: string,
  steps: readonly TutorialStep[],
  progress: SavedProgress,
): Promise<void> {
  const { outcomes } = progress;
  if (list === 'none') for (const name of waivedIn(outcomes.keys())) outcomes.delete(waiverKey(name));
  for (const name of waiversNamed(list, steps)) outcomes.set(waiverKey(name), 'skipped');
  await progress.save();
}

/** `verify --watch` calls this ahead of time. */
export function preloadSteps(): Promise<unknown> {
  return Promise.all([import('../teach/index.ts'), import('../teach/stages/simulate-guest.ts')]);
}

/** Returns what adds to a starter's failure the step that teaches the violated rule. */
export async function linkToSteps(): Promise<Subject['explain']> {
  const steps = await readSteps();
  return (verdict) => withTeachingStep(steps, verdict);
}
