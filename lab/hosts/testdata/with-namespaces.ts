import { describe } from '@jest/globals';
import { messageOf } from '../../support/lab-error.ts';
import { requireNetworkTools } from '../process/namespaces/prerequisites.ts';

/** Returns `describe`, or prints a message and returns `describe.skip` if the tools for transparent links are missing. */
export function describeWithNamespaces(): typeof describe | typeof describe.skip {
  try {
    requireNetworkTools();
    return describe;
  } catch (error) {
    process.stderr.write(`SKIPPED: ${messageOf(error)}\n`);
    return describe.skip;
  }
}
