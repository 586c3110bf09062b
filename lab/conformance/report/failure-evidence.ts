import { numberedSteps, type FailureScreen } from '../../results/report/failure-screen.ts';
import type { FailureDescription } from './describe-failure.ts';
import { transcriptSteps } from './transcript-lines.ts';

/**
 * Returns the steps that lead to a failure. For a crash point they are the node's file operations, for a
 * reproducer its actions and the key messages, and for any other test case the messages.
 */
export function evidenceOf({
  crash,
  steps,
  transcript,
}: Pick<FailureDescription, 'crash' | 'steps' | 'transcript'>): Pick<FailureScreen, 'steps'> {
  if (crash !== undefined)
    return {
      steps: numberedSteps(crash.calls).map((step, at) => ({
        ...step,
        isKey: crash.faultyCalls.includes(at),
      })),
    };
  if (steps === undefined) return { steps: transcriptSteps(transcript) };
  return {
    steps: [...numberedSteps(steps), ...transcriptSteps(transcript).filter(({ isKey }) => isKey === true)],
  };
}
