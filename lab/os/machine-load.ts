/** Measures the load on this machine, one interval after another. */
import { measureLoad, StallDetector, type LoadSource } from '../support/load-meter.ts';
import type { Load } from '../support/overload.ts';
import { processorWaitMs } from './proc.ts';

export interface LoadMeter extends Disposable {
  /** Returns the load since the last call, or since the meter was started. */
  lap(): Load;
}

const thisMachine: LoadSource = { clock: { nowNs: () => performance.now() * 1e6 }, processorWaitMs };

export function startLoadMeter(source = thisMachine): LoadMeter {
  const stalls = new StallDetector();
  let readLoad = measureLoad(source, stalls);
  return {
    lap() {
      const load = readLoad();
      readLoad = measureLoad(source, stalls);
      return load;
    },
    [Symbol.dispose]: () => stalls[Symbol.dispose](),
  };
}
