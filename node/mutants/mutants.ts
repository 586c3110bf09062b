/** All mutants. `bench/results/mutants.md` lists each of them with the checked property that detects its bug. */
import { clients } from './clients.ts';
import { durability } from './durability.ts';
import { elections } from './elections.ts';
import { membership } from './membership.ts';
import type { Mutant, Mutations } from './mutant.ts';
import { quorums } from './quorums.ts';
import { reads } from './reads.ts';
import { replication } from './replication.ts';
import { retention } from './retention.ts';
import { runtime } from './runtime.ts';
import { snapshots } from './snapshots.ts';
import { storage } from './storage.ts';
import { students } from './students.ts';
import { terms } from './terms.ts';
import { unseen } from './unseen.ts';

/** Grouped by topic, in the order of the Raft paper. */
export const mutationsByTheme = {
  elections,
  quorums,
  terms,
  replication,
  durability,
  storage,
  reads,
  membership,
  snapshots,
  clients,
  runtime,
  students,
  unseen,
  retention,
} as const satisfies Readonly<Record<string, Mutations>>;

export const mutants: readonly Mutant[] = Object.values(mutationsByTheme).flatMap((mutations: Mutations) =>
  Object.entries(mutations).map(([name, mutation]) => ({ name, ...mutation })),
);
