/** Fits the files of `lab/scenario/catalogue/` to a cluster. */
import { builtInText } from '../../../../scenario/catalogue.ts';
import type { FaultKind } from '../../../../scenario/fault.ts';
import { withSettings } from '../../../../scenario/settings.ts';
import type { Abilities } from '../../../../scenario/generate/limits.ts';

export type { Abilities };

export const allAbilities: Abilities = {
  contract: true,
  capture: true,
  spares: true,
  learners: true,
  rejoin: true,
  list: true,
};

/** What a scenario needs, beyond what follows from its lines. */
export interface Requirements {
  /** Default: the file's `nodes`, or else 3. */
  readonly nodesMin?: number;
  readonly nodesMax?: number;
  /** Whether it needs an odd number of voters, of which one can complete two majorities. */
  readonly isOdd?: boolean;
  readonly needs?: readonly (keyof Abilities)[];
}

export interface ScenarioSource extends Requirements {
  /** A state or a topic, and a variant: `joined/kill`. */
  readonly name: string;
  readonly text: string;
  /** The kinds of fault that it may have, although the run was not asked for them. */
  readonly extraKinds?: readonly FaultKind[];
}

/** The first of these scenarios that the cluster can run is taken. */
export type Alternatives = readonly ScenarioSource[];

/** New text for parts of a file. `false` keeps the part. */
export type Replacements = Readonly<Record<string, string | false>>;

/** Returns a built-in scenario without its settings, because the plan has its own. */
export function builtIn(
  name: string,
  requirements: Requirements = {},
  replace: Replacements = {},
): ScenarioSource {
  let text = builtInText(name);
  for (const [part, replacement] of Object.entries(replace)) {
    if (!text.includes(part)) throw new RangeError(`${name}.scenario no longer contains "${part}"`);
    if (replacement !== false) text = text.replace(part, replacement);
  }
  const nodesMin = Number(/^nodes (\d+)/m.exec(text)?.[1] ?? 3);
  return { name, text: withSettings(text, {}).trimEnd(), nodesMin, ...requirements };
}
