/** The wrong nodes as code, by their names. `lab/support/mutants.json` says what each does. */
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { mutants } from '@raft-lab/node/mutants/mutants.ts';

export const wrongNodes: ReadonlyMap<string, Mutant> = new Map(
  mutants.map((mutant) => [mutant.name, mutant]),
);
