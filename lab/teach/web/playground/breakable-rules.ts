/** The Raft rules of the reference node that can be disabled while the cluster is running. */
import { mutants, type MutantTheme, type NamedMutant } from '../../../support/mutants.ts';
import { mutantImplementations } from '../../../sim/reference/mutant-implementations.ts';

/**
 * The mutants that only replace Raft rules, grouped by theme. A mutant that replaces another component of the
 * node, such as its storage, is excluded, because components cannot be swapped while the node runs.
 */
export const breakableRules: readonly (readonly [theme: MutantTheme, rules: readonly NamedMutant[]])[] = [
  ...Map.groupBy(
    mutants.filter(({ name }) => {
      const { rules, parts } = mutantImplementations.get(name) ?? {};
      return rules !== undefined && parts === undefined;
    }),
    ({ theme }) => theme,
  ),
];
