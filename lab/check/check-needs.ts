import type { CheckNeeds } from '../run/complete-checks.ts';
import { factsOf, type Run } from './facts/facts.ts';
import { quietMsNeeded } from './properties/available.ts';
import { changesWithoutQuorum } from './properties/quorum.ts';

/** Returns what a run in progress must still do, so that no check is skipped. */
export function checkNeeds(run: Run): CheckNeeds {
  const facts = factsOf(run);
  return {
    quietMs: quietMsNeeded(facts),
    changeWithoutQuorum: facts.features.has('joint') && 'skipped' in changesWithoutQuorum(facts),
  };
}
