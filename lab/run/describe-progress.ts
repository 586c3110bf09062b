/** Words the progress of a run, for its screen and for the line of its stage. */
import { describeFault } from '../formats/plan/describe-fault.ts';
import { hasRounds, type Plan, type Step } from '../formats/plan/plan.ts';
import { describePosition } from './describe-position.ts';
import { phaseLabels, type Progress } from './progress.ts';

/** Returns one line with the phase, the operations so far, the leader and the faults. */
export function describeProgress(plan: Plan, progress: Progress, nowNs: number): string {
  const leader = progress.leader === undefined ? 'no leader' : `${progress.leader} leads${progress.inTerm}`;
  // A scenario's title stands for its faults.
  const faults = progress.scenario === undefined ? [...progress.faults.values()].join(' · ') : '';
  const { ok, fail, info } = progress.counts;
  const done = ok + fail + info > 0 ? describeCounts(progress) : '';
  const state = [done, progress.knowsLeader ? leader : '', faults].filter((part) => part !== '').join('; ');
  return `${describePhase(plan, progress, nowNs)}${state === '' ? '' : ` (${state})`}`;
}

export function describeCounts({ counts }: Progress): string {
  return `${counts.ok} ok, ${counts.fail} refused, ${counts.info} unknown`;
}

export function describePhase(plan: Plan, progress: Progress, nowNs: number): string {
  return `${phaseOf(plan, progress, nowNs)}${overdue(plan, progress, nowNs)}`;
}

function phaseOf(plan: Plan, progress: Progress, nowNs: number): string {
  const label = phaseLabels[progress.phase];
  if (progress.isInterrupted) return `${label}; interrupted, press Ctrl-C again to exit immediately`;
  return progress.isOpenEnded && progress.phase === 'faults'
    ? `${label}, until Ctrl-C`
    : describePosition(plan, progress, nowNs);
}

/** Names what a plan without rounds still waits for, once its duration has passed. */
function overdue(plan: Plan, progress: Progress, nowNs: number): string {
  const isLate = progress.phase === 'faults' && nowNs - progress.phaseBeganNs > plan.durationMs * 1e6;
  if (!isLate || progress.isOpenEnded || hasRounds(plan)) return '';
  const [first] = plan.schedule.flatMap((step) => awaitedOf(step, progress));
  return first === undefined ? '' : `; waiting for ${first}`;
}

/**
 * Describes what an unfinished plan step is waiting for. A step can outlast the plan's duration, for example
 * if there is no leader to target yet, or a membership change is still pending.
 */
function awaitedOf({ id, on, fault }: Step, progress: Progress): string[] {
  if (on !== undefined && !progress.steps.has(id)) return [];
  const { stage, what } = progress.steps.get(id) ?? { stage: 'waits', what: describeFault(fault, []) };
  const rest = awaited[stage];
  return rest === undefined ? [] : [`${what} ${rest}`];
}

const awaited: Readonly<Partial<Record<string, string>>> = {
  waits: 'to start',
  begins: 'to take effect',
  'in-force': 'to end',
  ends: 'to be undone',
};
