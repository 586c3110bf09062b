/** The built-in scenarios are written in the language of scenario files (docs/reference/scenario-files.md). */

/** What a cluster can do besides its kinds of fault. A node that implements the contract has all of these. */
export interface Abilities {
  /** The node implements the contract, and has no adapter. */
  readonly contract: boolean;
  readonly capture: boolean;
  readonly spares: boolean;
  readonly learners: boolean;
  /** A removed node can be added again. */
  readonly rejoin: boolean;
  /** The members can be listed. Nothing else settles a change whose response is lost. */
  readonly list: boolean;
}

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
  /** Default 3. */
  readonly nodesMin?: number;
  readonly nodesMax?: number;
  readonly needs?: readonly (keyof Abilities)[];
}

export interface ScenarioSource extends Requirements {
  /** A state or a topic, and a variant: `joined/kill`. */
  readonly name: string;
  readonly text: string;
}

export function scenarioSource(name: string, text: string, requirements: Requirements = {}): ScenarioSource {
  const lines = text.split('\n').map((line) => line.trim());
  return { name, text: lines.filter((line) => line !== '').join('\n'), ...requirements };
}
