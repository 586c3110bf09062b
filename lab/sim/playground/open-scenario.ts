import type { Setup } from './acts.ts';
import { Experiment, nodeNames } from './experiment.ts';
import { Hand, type PlaygroundScene, type SceneStep } from './scenario.ts';

export const defaultSetup: Setup = { seed: 1, rate: 0, voters: [...nodeNames] };

export interface PlayedScene {
  readonly experiment: Experiment;
  readonly steps: readonly SceneStep[];
}

/** A scene may need a certain election; one of this number of seeds nearly always has it. */
export const seedsMax = 12;

/**
 * Plays a scene to its end, with the first seed that brings about its situation. Returns its events and the
 * sentences that belong to them.
 * @throws Error if no seed does
 */
export async function openScene(scene: PlaygroundScene): Promise<PlayedScene> {
  let why: unknown;
  const { seed: first } = { ...defaultSetup, ...scene.setup };
  for (let seed = first; seed < first + seedsMax; seed += 1) {
    const experiment = new Experiment({ ...defaultSetup, ...scene.setup, seed });
    const hand = new Hand(experiment);
    try {
      await scene.play(hand);
      if (scene.shows(experiment)) return { experiment, steps: hand.steps };
    } catch (error) {
      why = error;
    }
    experiment.end();
  }
  throw new Error(`the scene ${scene.name} does not come about`, { cause: why });
}
