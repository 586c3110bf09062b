import { LabError } from '../support/lab-error.ts';

/**
 * Thrown if a test uses a cluster whose run has already ended. A run ends at a violation, after node crashes,
 * or when its workload is complete.
 */
export class RunOver extends LabError {
  readonly why: string;

  constructor(
    reason: unknown,
    details = 'For details, pass the result of runWorkload to expect(history).toBeLinearizable().',
  ) {
    const why =
      reason instanceof Error ? reason.message : typeof reason === 'string' ? reason : 'it was stopped';
    super('interrupted', `The run is over: ${why}. ${details}`);
    this.why = why;
  }
}
