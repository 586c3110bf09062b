/**
 * The names and descriptions of the variants: legal behaviours of the reference node that can be switched on
 * in any combination. Their code is in `node/variants`.
 */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { usage } from './lab-error.ts';
import { similarNames } from './similar-names.ts';
import listed from './variants.json' with { type: 'json' };

interface NamedVariant {
  readonly name: string;
  /** What the node does, as a verb phrase that completes "The node …". */
  readonly does: string;
  /** Why Raft allows the behaviour. */
  readonly legal: string;
  /** The implementations that have the behaviour. */
  readonly occursIn: string;
}

export const variants: readonly NamedVariant[] = Object.entries(listed).map(([name, described]) => ({
  name,
  ...described,
}));

/**
 * Splits the value of `--variant` into names.
 * @throws LabError `usage` if a name is unknown
 */
export function variantsNamed(list: string): readonly string[] {
  const names = list.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !Object.hasOwn(listed, name));
  if (unknown === undefined) return names;
  throw usage(
    `Unknown variant "${unknown}". Similar names: ${similarNames(unknown, variants).join(', ')}. Separate several names with commas. docs/evidence/variants.md lists all variants.`,
  );
}

/**
 * The chances that a variant is part of a random combination; each seed picks one. Small combinations are
 * needed too, because one variant can hide the behaviour of another.
 */
const densities = [0.05, 0.1, 0.2, 0.4] as const;

/** Returns a random combination of at least one variant. */
export function randomVariants(seed: number): readonly string[] {
  const random = seededRandom(forkSeed(seed, 'variants'));
  const density = random.pick(densities);
  const certain = random.int(0, variants.length - 1);
  return variants.filter((_, at) => random.chance(density) || at === certain).map(({ name }) => name);
}
