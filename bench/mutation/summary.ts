/** Reduces trials to a mutation score. */
import { median } from '../support/session.ts';
import type { LabelledMutant } from './labels.ts';
import { describeMutant } from './mutants.ts';
import { stages, type Trial } from './trial.ts';

export const describeTrial = ({ id, stage, outcome, seconds, detail }: Trial): string =>
  `${id} ${stage}: ${outcome} after ${seconds.toFixed(1)} s (${detail})`;

/** Only harmful mutants count. A mutant's time to kill includes the stages that it survived. */
export function summarize(mutants: readonly LabelledMutant[], trials: readonly Trial[]) {
  const harmful = mutants.filter(({ isHarmful }) => isHarmful);
  const kills = trials.filter(
    ({ id, outcome }) => outcome === 'killed' && harmful.some((mutant) => mutant.id === id),
  );
  const times = kills.map(({ id }) =>
    trials.reduce((sum, trial) => sum + (trial.id === id ? trial.seconds : 0), 0),
  );
  const ran = stages.filter((name) =>
    trials.some(({ stage, outcome }) => stage === name && outcome !== 'skipped'),
  );
  return {
    harmful: harmful.length,
    killed: kills.length,
    killsByStage: Object.fromEntries(
      ran.map((name) => [name, kills.filter(({ stage }) => stage === name).length]),
    ),
    secondsToKill: { median: Number(median(times).toFixed(1)), max: Number(Math.max(...times).toFixed(1)) },
    survivors: harmful
      .filter(({ id }) => kills.every((kill) => kill.id !== id))
      .map((mutant) => `${mutant.id} ${describeMutant(mutant)}: ${mutant.reason}`),
  };
}
