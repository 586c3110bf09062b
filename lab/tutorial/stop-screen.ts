/** Adds the links to the tutorial to the screen of a checkpoint that is not met. */
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import type { CheckpointResult } from './checkpoint.ts';
import type { Part } from './parts.ts';
import type { Step } from './steps.ts';
import { failureOf, stepCheckedBy, stepsTeaching } from './teaching-step.ts';

export interface Stop {
  readonly step: Step;
  readonly part?: Part | undefined;
  readonly result: CheckpointResult;
}

/** @param reached the last step that the student has read */
export function stopScreen(
  steps: readonly Step[],
  { step, part, result }: Stop,
  reached = step,
): FailureScreen | undefined {
  if (result.screen === undefined) return undefined;
  const upTo = (last: Step): Step[] => steps.slice(0, steps.findIndex(({ id }) => id === last.id) + 1);
  const teaching = stepsTeaching(upTo(reached), failureOf(result).rule);
  const other =
    stepCheckedBy(steps, failureOf(result)) ??
    (teaching.some(({ id }) => id === step.id) ? undefined : teaching[0]);
  const links: Row[] = [
    ...result.screen.links,
    ['next step', `${step.id}: ${step.title} (${upTo(step).length} of ${steps.length})`],
    ['read', (part ?? step).link],
    ...(other === undefined || part !== undefined || result.hasCrashed === true
      ? []
      : [['taught in', other.link] as const]),
  ];
  return { ...result.screen, links };
}
