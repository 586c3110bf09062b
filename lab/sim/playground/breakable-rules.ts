/** The rules of the core that can be switched off while a cluster runs. */
import { mutants, type NamedMutant } from '../../support/mutants.ts';
import { wrongNodes } from '../wrong-nodes.ts';

/** By theme. A wrong node that differs in other parts has to be one from its start. */
export const breakableRules: readonly (readonly [theme: string, rules: readonly NamedMutant[]])[] = [
  ...Map.groupBy(
    mutants.filter(({ name }) => {
      const { rules, parts } = wrongNodes.get(name) ?? {};
      return rules !== undefined && parts === undefined;
    }),
    ({ theme }) => theme,
  ),
];
