import type { Plan } from '../formats/plan/plan.ts';
import { quoteLine, titleOf } from '../formats/plan/scenario/planned-scenario.ts';
import { phaseLabels, type Progress } from './progress.ts';
/** A line of a scenario is named once it has taken this long. */
const slowLineNs = 3e9;

/** Says how far a run is. Faults wait for the cluster, so the time that is left is unknown. */
export function describePosition(
  { schedule, durationMs, scenarios = [] }: Plan,
  progress: Progress,
  nowNs = 0,
): string {
  const label = phaseLabels[progress.phase];
  if (progress.phase !== 'faults') return label;
  const at = scenarios.findIndex(({ name }) => name === progress.scenario?.name);
  const scenario = scenarios[at];
  if (scenario !== undefined && progress.scenario !== undefined) {
    const { stage, line = 1, timeNs } = progress.scenario;
    const position = `scenario ${at + 1}${scenarios.at(-1)?.fillsTime === true ? '' : ` of ${scenarios.length}`}`;
    if (nowNs - timeNs < slowLineNs) return `${position}: ${titleOf(scenario)}`;
    return stage === 'runs'
      ? `${position}: waiting at ${quoteLine(scenario, line)} of ${scenario.name}`
      : `after ${position}: waiting for the nodes to agree`;
  }
  const begun = schedule.filter(({ id }) => progress.steps.has(id));
  const round = begun.at(-1)?.round;
  const count = begun.length === 0 ? '' : `, fault ${begun.length} of ${schedule.length}`;
  return `${label}${durationMs < 1_000 && scenarios.length > 0 ? '' : ` for at least ${durationMs / 1_000} s`}${count}${round === undefined ? '' : ` (${round})`}`;
}
