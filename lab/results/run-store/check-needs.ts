import type { CheckNeeds } from '../../run/complete-checks.ts';
import { factsOf, type Run } from '../../check/facts/facts.ts';
import { quietMsNeeded } from '../../check/properties/available.ts';
import { changesWithoutQuorum } from '../../check/properties/quorum.ts';

/** Returns what a run in progress must still do, so that no check is skipped. */
export function checkNeeds(run: Run): CheckNeeds {
  const facts = factsOf(run);
  return {
    quietMs: quietMsNeeded(facts),
    changeWithoutQuorum: facts.features.has('joint') && 'skipped' in changesWithoutQuorum(facts),
  };
}
