/** Draws episodes that run one after another on one cluster. */
import type { Random } from '@raft-lab/workloads';
import { drawEpisode, type Opening } from '../../../../scenario/generate/draw-episode.ts';
import { withSettings } from '../../../../scenario/settings.ts';
import type { FaultKind } from '../../plan.ts';
import { faultsOf } from '../../scenario/plan-scenarios.ts';
import { episodeName } from '../../scenario/planned-scenario.ts';
import type { Chooser } from './chooser.ts';
import type { Alternatives } from './source.ts';

interface Wanted {
  readonly rounds: number;
  /** The episode has no other kinds of fault, and at least one of these. */
  readonly kinds: readonly FaultKind[];
  readonly openings?: readonly Opening[];
}

/** The rarest kind is in about a fifth of the episodes that allow only it. */
export const drawsMax = 200;

/** Returns an episode that the chooser can take next, or nothing if the cluster can run none. */
export function nextEpisode(
  chooser: Chooser,
  random: Random,
  { rounds, kinds, openings = [] }: Wanted,
): Alternatives {
  const { limits } = chooser;
  // Each further node has links to all others for the whole run, so one spare must do if it can join again.
  const sparesMax = limits.abilities.rejoin ? Math.max(1, chooser.spares) : Infinity;
  for (let left = drawsMax; left > 0; left -= 1) {
    const seed = random.int(0, 999_999);
    // Large values would stay in the registers, and slow down every later snapshot.
    const text = drawEpisode(
      { ...limits, kinds, rounds, sizes: [limits.nodes], largeValues: false },
      seed,
      () => openings,
    );
    const source = { name: episodeName(seed), text: withSettings(text, {}).trimEnd(), nodesMin: 1 };
    const scenario = chooser.parse(source);
    const faults = faultsOf(scenario);
    const isWanted = faults.length > 0 && faults.every(({ kind }) => kinds.includes(kind));
    if (isWanted && scenario.spares <= sparesMax && chooser.canRun(source)) return [source];
  }
  return [];
}
