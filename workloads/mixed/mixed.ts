import { forkSeed, seededRandom } from '../random.ts';
import { registers } from '../registers/registers.ts';
import type { Workload } from '../workload.ts';
import { KeyBudget } from './key-budget.ts';
import { LastingKeys } from './lasting-keys.ts';

/** The largest share of the plain writes that goes to new keys. */
const newKeyShare = 0.5;
/** The share of the reads that samples those keys. */
const sampleShare = 0.2;

/**
 * The contended registers, and keys that are written once or rarely. The registers show errors of ordering, but are
 * overwritten too soon to show the loss of older data.
 */
export const mixed: Workload = {
  name: 'mixed',
  start(options) {
    const contended = registers.start(options);
    const random = seededRandom(forkSeed(options.seed, 'write-once'));
    const keys = new LastingKeys(random, options);
    const budget = new KeyBudget(options);
    return {
      next(client) {
        const request = contended.next(client);
        if (request.f === 'read' && keys.count > 0 && random.chance(sampleShare)) return keys.sample();
        // Each register gets the empty value only once, so that write is kept.
        const isReplaceable = request.f === 'write' && request.value !== '';
        if (!isReplaceable) return request;
        return (
          keys.change() ?? (keys.count < budget.keys && random.chance(newKeyShare) ? keys.write() : request)
        );
      },
      completed(request, completion) {
        if (completion.type === 'ok') budget.countOperation();
        if (!keys.has(request.key)) contended.completed?.(request, completion);
        else if (request.f !== 'read') keys.written(request, completion);
      },
      finalReads: () => keys.all,
    };
  },
};
