import { numberedSteps, type FailureScreen } from '../../results/report/failure-screen.ts';
import type { FailureDescription } from './describe-failure.ts';
import { renderTranscript, transcriptSteps } from './transcript-lines.ts';

const lastMessagesMax = 4;

/**
 * Returns the steps that lead to a failure. For a crash point they are the node's file operations, for a
 * scenario its own steps, and for any other test case the messages.
 */
export function evidenceOf({
  calls,
  steps,
  transcript,
}: Pick<FailureDescription, 'calls' | 'steps' | 'transcript'>): Pick<FailureScreen, 'steps' | 'output'> {
  if (calls !== undefined)
    return { steps: numberedSteps(calls).map((step) => ({ ...step, isKey: isFaultyCall(step.text) })) };
  if (steps === undefined) return { steps: transcriptSteps(transcript) };
  return { steps: numberedSteps(steps), output: renderTranscript(transcript).slice(-lastMessagesMax) };
}

/** Returns whether a file operation was lost or went wrong. Such a line starts with a word such as `LOST:`. */
export function isFaultyCall(call: string): boolean {
  return /^[A-Z]+:/.test(call);
}
