/** The prepared experiments, in the order in which a newcomer wants them. */
import type { PlaygroundScene } from '../scenario.ts';
import { elections } from './elections.ts';
import { membership } from './membership.ts';
import { reads } from './reads.ts';
import { replication } from './replication.ts';
import { wrongVotes } from './wrong-votes.ts';

export const scenes: readonly PlaygroundScene[] = [
  ...elections,
  ...wrongVotes,
  ...replication,
  ...reads,
  ...membership,
];
