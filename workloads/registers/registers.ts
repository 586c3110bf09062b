import type { Workload } from '../workload.ts';
import { registersGenerator } from './generator.ts';

/** Reads, writes and compare-and-sets on a few contended keys. */
export const registers: Workload = {
  name: 'registers',
  start(options) {
    const generator = registersGenerator(options);
    return {
      next: (client) => generator.next(client),
      completed({ key }, completion) {
        if (completion.type === 'ok') generator.saw(key, completion.value);
      },
    };
  },
};
