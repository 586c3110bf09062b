import type { ManualDriver } from '../../run/manual-driver.ts';
import { RunOver } from '../../run/run-over.ts';
import { usage } from '../../support/lab-error.ts';
import { faultInjectedBy, isRemovedBy, isMomentary, type ButtonAction } from './actions.ts';

/**
 * Performs a button's action on the cluster, and resolves once it has taken effect.
 * @throws Error with a message to show on the page
 */
export async function performAction(driver: ManualDriver, action: ButtonAction): Promise<void> {
  try {
    const fault = faultInjectedBy(action);
    if (fault === undefined) {
      driver.requireActive();
      if (!driver.activeFaults.some((active) => isRemovedBy(action, active)))
        throw usage('There is no such active fault to remove.');
      await driver.liftAll((active) => isRemovedBy(action, active));
      return;
    }
    const activeFault = await driver.injectFault(fault);
    if (isMomentary(fault)) await activeFault.lift();
  } catch (error) {
    // The message of `RunOver` is written for test authors and would be confusing on the page.
    throw error instanceof RunOver ? new Error('The run has finished.', { cause: error }) : error;
  }
}
