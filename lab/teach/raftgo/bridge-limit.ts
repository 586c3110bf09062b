/** The limits of the lab's bridge that show when course code is built. They say nothing against the code. */
import { LabError } from '../../support/lab-error.ts';

export class BridgeLimit extends LabError {
  /** A clause about the code, without its path. */
  readonly reason: string;
  readonly remedy: string;

  constructor(folder: string, reason: string, remedy: string) {
    super('environment', `The lab cannot test ${folder}: ${reason}. ${remedy}`);
    this.reason = reason;
    this.remedy = remedy;
  }
}
