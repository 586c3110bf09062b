/** A node is held to its own statements in `GET /status`; the contract's last section is the list. */
import { allOf, requiredProperty } from '../../property.ts';
import { differentConfigurations } from './equal-configurations.ts';
import { differentHashes } from './equal-hashes.ts';
import { wentBack } from './never-back.ts';
import { forgottenConfigurations } from './known-configuration.ts';
import { twoLeaders } from './one-leader.ts';
import { behindCommit } from './reaches-commit.ts';
import { leadsThoughRemoved } from './removed-leader.ts';

export const statusPromises = requiredProperty('status-promises', 'safety', (facts) =>
  allOf(
    {
      'one-leader': twoLeaders(facts),
      'removed-leader': leadsThoughRemoved(facts),
      monotonic: wentBack(facts),
      'equal-hashes': differentHashes(facts),
      'equal-configurations': differentConfigurations(facts),
      'known-configuration': forgottenConfigurations(facts),
      'reaches-commit': behindCommit(facts),
    },
    {
      reason: 'the nodes answered GET /status too rarely to compare any two responses',
      remedy: 'Check the node with "raft-lab doctor".',
    },
  ),
);
