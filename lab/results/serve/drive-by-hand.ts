import type { ManualDriver } from '../../run/hand-conductor.ts';
import { RunOver } from '../../run/run-over.ts';
import { usage } from '../../support/lab-error.ts';
import { begunBy, isEndedBy, isMomentary, type ButtonAct } from './acts.ts';

/**
 * Carries out a button's act on the cluster; resolves when it is in force.
 * @throws Error with the reason, for the reader of the page
 */
export async function driveByHand(conductor: ManualDriver, act: ButtonAct): Promise<void> {
  try {
    const fault = begunBy(act);
    if (fault === undefined) {
      conductor.requireStage();
      if (!conductor.inForce.some((one) => isEndedBy(act, one))) throw usage('That is so already.');
      await conductor.liftAll((one) => isEndedBy(act, one));
      return;
    }
    const struck = await conductor.strike(fault);
    if (isMomentary(fault)) await struck.lift();
  } catch (error) {
    // The message of `RunOver` is for the author of a test, and would confuse here.
    throw error instanceof RunOver ? new Error('The run is over.', { cause: error }) : error;
  }
}
