/** All variants. `docs/evidence/variants.md` lists them. */
import type { Mutant } from '../mutants/mutant.ts';
import { clients } from './clients.ts';
import { delays } from './delays.ts';
import { elections } from './elections.ts';
import { followers } from './followers.ts';
import { heartbeats } from './heartbeats.ts';
import { ownEntries } from './own-entries.ts';
import { replication } from './replication.ts';
import { storage } from './storage.ts';
import { timing } from './timing.ts';
import { merge, type Variants } from './variant.ts';

/** The order decides which variant wraps which (see `merge`), whatever order the user names them in. */
export const variants: Variants = {
  ...timing,
  ...delays,
  ...ownEntries,
  ...clients,
  ...elections,
  ...replication,
  ...heartbeats,
  ...followers,
  ...storage,
};

/** Returns the named variants and those that they need, in the order of `variants`. */
export function withNeeded(names: readonly string[]): readonly string[] {
  const wanted = new Set(names);
  for (const name of wanted) {
    if (!Object.hasOwn(variants, name))
      throw new Error(`Unknown variant "${name}". See docs/evidence/variants.md for the list.`);
    for (const needed of variants[name]?.needs ?? []) wanted.add(needed);
  }
  return Object.keys(variants).filter((name) => wanted.has(name));
}

/** Returns the reference node with these variants. It has the form of a mutant, so it runs wherever one does. */
export function combine(names: readonly string[]): Mutant {
  return { name: names.join(','), ...merge(withNeeded(names).flatMap((name) => variants[name] ?? [])) };
}
