/**
 * Checks the invariants that the node contract (docs/reference/contract.md) specifies for responses to `GET /status`.
 */
import {
  allOf,
  notApplicable,
  property,
  requiredProperty,
  type Check,
  type Property,
} from '../../property.ts';
import { differentConfigurations } from './equal-configurations.ts';
import { differentDigests, differentHashes } from './equal-hashes.ts';
import { decreasedFields } from './monotonic.ts';
import { forgottenConfigurations } from './known-configuration.ts';
import { twoLeaders } from './one-leader.ts';
import { behindCommit } from './reaches-commit.ts';
import { removedLeaders } from './removed-leader.ts';
import { lacksTerms, type Facts } from '../../facts/facts.ts';
import { withoutTerms } from '../skips.ts';

const name = 'status-promises';

export const statusInvariantsIfReported: Property = (facts) =>
  lacksTerms(facts) ? digestsOnly(facts) : statusInvariants(facts);

const digestsOnly = property(name, 'safety', (facts) => {
  const check = differentDigests(facts);
  if (check === undefined) return notApplicable(withoutTerms);
  return { ...check, skippedChecks: [{ name: 'statuses', ...withoutTerms }] };
});

function digestChecks(facts: Facts): Record<string, Check> {
  const check = differentDigests(facts);
  return check === undefined ? {} : { 'equal-digests': check };
}

export const statusInvariants = requiredProperty(name, 'safety', (facts) =>
  allOf(
    {
      'one-leader': twoLeaders(facts),
      'removed-leader': removedLeaders(facts),
      monotonic: decreasedFields(facts),
      'equal-hashes': differentHashes(facts),
      ...digestChecks(facts),
      'equal-configurations': differentConfigurations(facts),
      'known-configuration': forgottenConfigurations(facts),
      'reaches-commit': behindCommit(facts),
    },
    {
      reason: 'the nodes responded to GET /status too rarely to compare any two responses',
      remedy: 'Check the node with "raft-lab verify --stage api".',
    },
  ),
);
