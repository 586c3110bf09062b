import type { Plan } from '../formats/plan/plan.ts';
import { noFaultsName, quoteLine, titleOf } from '../formats/plan/scenario/planned-scenario.ts';
import { phaseLabels, type Progress } from './progress.ts';
/** A line of a scenario is named once it has taken this long. */
const slowLineNs = 3e9;

/** Says how far a run is. Faults wait for the cluster, so the time that is left is unknown. */
export function describePosition(plan: Plan, progress: Progress, nowNs = 0): string {
  const outage = progress.phase === 'stop' ? undefined : progress.outage.at(nowNs);
  const position = positionIn(plan, progress, nowNs);
  if (outage === undefined) return position;
  return `no ${outage.kind} served for ${outage.seconds} s${outage.isUnderFaults ? ' under faults' : ''}; ${position}`;
}

function positionIn(
  { schedule, durationMs, scenarios = [] }: Plan,
  progress: Progress,
  nowNs: number,
): string {
  const label = phaseLabels[progress.phase];
  if (progress.phase !== 'faults') return label;
  const due = scenarios.filter(({ name }) => !progress.leftOut.has(name));
  const at = due.findIndex(({ name }) => name === progress.scenario?.name);
  const scenario = due[at];
  // A scenario without faults only sleeps, so the duration of the plan says more.
  if (scenario?.name.startsWith(noFaultsName) === false && progress.scenario !== undefined) {
    const { stage, line = 1, timeNs } = progress.scenario;
    // Any of the later scenarios may still be left out.
    const total = ` of ${at + 1 < due.length ? 'up to ' : ''}${due.length}`;
    const position = `scenario ${at + 1}${scenarios.some(({ fillsTime }) => fillsTime) ? '' : total}`;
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
