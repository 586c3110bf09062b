/** Says how far a run is. Faults wait for the cluster, so the time that is left is unknown. */
import { describeRound } from '../formats/plan/describe-round.ts';
import type { Plan, Step } from '../formats/plan/plan.ts';
import { phaseLabels, type Progress } from './progress.ts';

export function describePosition({ schedule, durationMs }: Plan, progress: Progress): string {
  const label = phaseLabels[progress.phase];
  if (progress.phase !== 'faults') return label;
  const begun = schedule.filter(({ id }) => progress.steps.has(id));
  const latest = begun.at(-1);
  const rounds = countRounds(schedule);
  if (latest !== undefined && countRounds(begun) > 0) {
    const position = `round ${countRounds(begun)} of ${rounds}`;
    return latest.round === undefined
      ? `after ${position}: ${latest.fault.kind === 'quiet' ? 'the nodes must agree without further writes' : 'further faults'}`
      : `${position}: ${describeRound(latest.round)}`;
  }
  const count = latest === undefined ? '' : `, fault ${begun.length} of ${schedule.length}`;
  return `${label} for at least ${durationMs / 1_000} s${count}`;
}

function countRounds(steps: readonly Step[]): number {
  return new Set(steps.flatMap(({ round }) => round ?? [])).size;
}
