/** All scenarios, in the recommended order for a beginner. */
import type { PlaygroundScenario } from '../scenario.ts';
import { elections } from './elections.ts';
import { membership } from './membership.ts';
import { reads } from './reads.ts';
import { replication } from './replication.ts';
import { faultyVotes } from './faulty-votes.ts';

export const scenarios: readonly PlaygroundScenario[] = [
  ...elections,
  ...faultyVotes,
  ...replication,
  ...reads,
  ...membership,
];
