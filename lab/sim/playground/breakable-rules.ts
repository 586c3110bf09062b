/** The Raft rules of the reference node that can be disabled while the cluster is running. */
import { mutants, type NamedMutant } from '../../support/mutants.ts';
import { mutantImplementations } from '../mutant-implementations.ts';

/**
 * Grouped by theme. Mutants that replace other parts of the node are excluded, because they can be chosen
 * only at startup.
 */
export const breakableRules: readonly (readonly [theme: string, rules: readonly NamedMutant[]])[] = [
  ...Map.groupBy(
    mutants.filter(({ name }) => {
      const { rules, parts } = mutantImplementations.get(name) ?? {};
      return rules !== undefined && parts === undefined;
    }),
    ({ theme }) => theme,
  ),
];
