import { httpCall, resultIn } from './http.ts';
import { burst, comparesWithValue, invocation, probe, valueAfter, withoutCompareAndSet } from './requests.ts';

/** How a runner sends and records the operations of the register workload. */
export const registerOperations = {
  burst,
  comparesWithValue,
  httpCall,
  invocation,
  probe,
  resultIn,
  valueAfter,
  withoutCompareAndSet,
};
