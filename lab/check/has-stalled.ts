import { factsOf, type Run } from './facts/facts.ts';
import { isViolated } from './judged-by.ts';
import { available } from './properties/available.ts';
import { converges } from './properties/converges/converges.ts';

/** Returns whether a run in progress has already violated a liveness property that decides its verdict. */
export function hasStalled(run: Run): boolean {
  const facts = factsOf(run);
  return [available(facts), converges(facts)].some(
    (result) => isViolated(result) && run.plan.judgedBy?.includes(result.name) !== false,
  );
}
