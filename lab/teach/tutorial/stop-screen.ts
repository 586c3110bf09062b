/** Adds the links to the tutorial to the screen of a checkpoint that is not met. */
import type { FailureScreen, Row } from '../../results/report/failure-screen.ts';
import type { CheckpointResult } from './checkpoint.ts';
import type { Substep } from './substeps.ts';
import type { TutorialStep } from './steps.ts';
import { failureOf, stepsUpTo, teachingStep } from './teaching-step.ts';

export interface Stop {
  readonly step: TutorialStep;
  readonly substep?: Substep | undefined;
  readonly result: CheckpointResult;
  /** The steps that must run to repeat the result, if `step` alone would not. */
  readonly repeatedBy?: string;
}

/** @param reached the last step that the student has read */
export function stopScreen(
  steps: readonly TutorialStep[],
  { step, substep, result }: Stop,
  reached = step,
): FailureScreen | undefined {
  if (result.screen === undefined) return undefined;
  const failure = failureOf(result);
  const taught =
    failure.rule !== undefined && substep === undefined && result.hasCrashed !== true
      ? teachingStep(steps, failure, reached)
      : undefined;
  const links: Row[] = [
    ...result.screen.links,
    [
      'next step',
      `${step.id}: ${step.title} (${stepsUpTo(steps, step).length} of ${steps.length})`,
      'essential',
    ],
    ['read', (substep ?? step).link, 'essential'],
    ...(taught === undefined || taught.id === step.id ? [] : [['taught in', taught.link] as const]),
  ];
  return { ...result.screen, links };
}
