/** Turns the names of a mutant or of variants into a node for the simulator. */
import { combine, withNeeded } from '@raft-lab/node/variants/variants.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { usage } from '../../support/lab-error.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { variantsNamed } from '../../support/variants.ts';
import type { ChangedNode } from './world.ts';

/**
 * The simulator also checks that the reference node follows its own design in every turn. These are the rules
 * of that design from which a variant departs on purpose. The checks of a real run always apply.
 */
const waivedBy: Readonly<Record<string, readonly RaftRuleName[]>> = {
  'commits-before-sending-removal': ['committed-on-quorum'],
  'lease-reads': ['reads-need-round', 'votes-answered', 'votes-for-newer-logs'],
  'no-leader-stickiness': ['leader-defended'],
  'no-check-quorum': ['leader-has-quorum'],
  'waits-for-all-votes': ['learns-from-votes'],
  'repeats-vote-unchecked': ['votes-for-newer-logs', 'learns-from-votes'],
  'retries-lost-election': ['no-campaign-while-installing'],
  'refuses-votes-silently': ['votes-answered'],
  'ignores-older-terms': ['votes-answered', 'learns-from-votes'],
  'heartbeats-with-full-commit': ['commit-as-acknowledged'],
  'commits-to-own-last-entry': ['follower-commit'],
  'installs-redundant-snapshots': ['installs-news'],
};

/** Returns the reference node with these variants. Pass it wherever the simulator takes a `mutant`. */
export function withVariants(names: readonly string[]): ChangedNode {
  return { ...combine(names), waivedRules: withNeeded(names).flatMap((name) => waivedBy[name] ?? []) };
}

/**
 * Returns the node that `--mutant` or `--variant` selects, or undefined for the unchanged reference node.
 * @throws LabError `usage` for an unknown name, or if both are given
 */
export function changedNode({
  mutant,
  variant,
}: Partial<Record<'mutant' | 'variant', string | undefined>>): ChangedNode | undefined {
  if (mutant !== undefined && variant !== undefined)
    throw usage('--mutant and --variant both select the node under test. Use only one of them.');
  if (variant !== undefined) return withVariants(variantsNamed(variant));
  return mutant === undefined ? undefined : mutantNamed(mutant);
}
