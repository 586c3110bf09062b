import { LabError } from '../support/lab-error.ts';

/**
 * Thrown if a test uses a cluster after its run has ended, because of a violation, a crash or the end of the
 * workload.
 */
export class RunOver extends LabError {
  constructor(reason: unknown) {
    const why =
      reason instanceof Error ? reason.message : typeof reason === 'string' ? reason : 'it was stopped';
    super(
      'interrupted',
      `The run is over: ${why}. For details, pass the result of runWorkload to expect(history).toBeLinearizable().`,
    );
  }
}
