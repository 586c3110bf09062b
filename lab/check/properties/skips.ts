/**
 * The skip reasons that several checks share, each with a remedy for the user. Reports group the checks that
 * were skipped for the same reason.
 */
import { nothingToFix, type Skip } from '../../support/check-outcome.ts';
import type { Facts } from '../facts/facts.ts';
import type { Check } from '../property.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';

export const runToTheEnd = 'Fix what ended the run early, and run it again.';

export const voterSetUnknown: Skip = {
  reason:
    'the configuration was changed outside the lab, so the lab does not know which nodes formed a majority',
  remedy: 'Use a plan without othersChangeVoters.',
};

export const notBoundByContract: Skip = {
  reason: 'this check is based on the node contract, which does not bind a system with an adapter',
  remedy: nothingToFix,
};

/** Returns a skipped check if the nodes lack the guarantee that it tests. */
export function unlessGuaranteed({ guarantees }: Facts, name: keyof Guarantees): Check | undefined {
  return guarantees[name] ? undefined : { findings: [], skipped: notBoundByContract };
}

export const withoutTerms: Skip = {
  reason: 'the adapter reports no status with a role and a term',
  remedy: 'That is optional (docs/reference/yaml-adapter.md).',
};

export const unknownProtocol: Skip = {
  reason: 'the adapter names no peer protocol that the lab can read',
  remedy: withoutTerms.remedy,
};

export function withoutFeature(feature: string, { hasAdapter }: Pick<Facts, 'hasAdapter'> = {}): Skip {
  if (hasAdapter === true && feature === 'snapshot')
    return {
      reason: 'the adapter needs both "snapshot" and a status with snapshotIndex',
      remedy: withoutTerms.remedy,
    };
  return {
    reason: `${hasAdapter === true ? 'the adapter lacks' : 'no node lists'} the feature "${feature}"`,
    remedy:
      hasAdapter === true ? withoutTerms.remedy : 'The feature is optional (docs/reference/contract.md).',
  };
}

export function withoutStatusFields(fields: string, { hasAdapter }: Pick<Facts, 'hasAdapter'> = {}): Skip {
  if (hasAdapter === true)
    return { reason: `the adapter does not report ${fields}`, remedy: withoutTerms.remedy };
  return {
    reason: `the nodes do not report ${fields}`,
    remedy: 'That is optional (docs/reference/contract.md).',
  };
}

/**
 * Returns the reason to skip a membership check if the run requested no membership change. Otherwise returns
 * undefined.
 */
export function withoutChanges(facts: Facts): Skip | undefined {
  const { goals, polls, partialPolls, features } = facts;
  if (goals.length > 0) return undefined;
  if (polls.length + partialPolls.length > 0 && !features.has('membership'))
    return withoutFeature('membership', facts);
  return {
    reason: 'this run requested no membership change',
    remedy: 'Run a plan with such changes (test --nemesis membership).',
  };
}

/**
 * Returns the skip reason for a check that needs a particular kind of membership change. If the run requested
 * no membership change at all, the result says so. Otherwise the result is `reason`.
 * @param ofStore the remedy for a store with an adapter, whose changes do not grow with the run's length
 */
export function withoutChange(
  facts: Facts,
  reason: string,
  ofStore = 'A plan of your own can have such a change (docs/reference/plan.md).',
): Skip {
  return (
    withoutChanges(facts) ?? {
      reason,
      remedy: facts.guarantees.completesAdminRequests
        ? 'Run longer (test --time), or add this kind of membership change to the plan.'
        : ofStore,
    }
  );
}
