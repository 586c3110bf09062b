/** Decides when a run in progress is checked for violations. */
import type { CertainViolation, HistoryEvent } from '../formats/history/history.ts';
import type { MessageLine } from '../formats/history/messages.ts';
import type { RunContext } from './run-context.ts';

/** What a run has recorded since the previous check. A simulator supplies its messages itself. */
export interface NewRecords {
  readonly events: readonly HistoryEvent[];
  readonly messages: readonly MessageLine[];
}

/** Checks the records that follow the earlier ones. Calls never overlap. */
export type LiveCheck = (records: NewRecords) => Promise<CertainViolation | undefined>;

/** A shorter plan would end only seconds sooner, which is not worth the CPU time. A scenario is checked at each exit. */
const durationMsMin = 20_000;
/** A check competes with the nodes for CPU time, and more of them would end a run less than a second sooner. */
const intervalNsMin = 1e9;
/** Most bugs show within this time. */
const earlyNs = 15e9;
/** Bounds the memory. A default run has this many events and messages after a few minutes. */
const recordsMax = 600_000;

/** Checks the run from time to time, until its faults end. Call this before the nodes start. */
export async function startLiveCheck(
  context: RunContext,
  check: LiveCheck,
  onViolation: (violation: CertainViolation) => void,
): Promise<void> {
  const { plan, cluster, recorder, signal } = context;
  const isPeriodic = plan.durationMs >= durationMsMin;
  if (!isPeriodic && (context.isSimulated || plan.scenarios === undefined)) return;
  const events = [...recorder.events];
  const messages: MessageLine[] = [];
  let [records, beganNs, dueNs] = [0, 0, Infinity];
  let [isHealing, isChecking, hasGap] = [false, false, false];
  const isOver = (): boolean => isHealing || signal.aborted || records > recordsMax;

  recorder.onEvent((event) => {
    const { f, time, value } = event;
    isHealing ||= f === 'phase' && value === 'heal';
    if (isOver()) return;
    events.push(event);
    records += 1;
    if (isPeriodic && f === 'phase' && value === 'faults') [beganNs, dueNs] = [time, time + intervalNsMin];
    if (f === 'exit' || f === 'start-failed') dueNs = time;
    if (isChecking || time < dueNs) return;
    isChecking = true;
    dueNs = isPeriodic ? time + intervalNs(time - beganNs) : Infinity;
    check({ events: events.splice(0), messages: messages.splice(0) }).then(
      (violation) => {
        isChecking = false;
        if (violation !== undefined && !isOver()) onViolation(violation);
      },
      (error: unknown) => context.fail(error),
    );
  });

  if (!isPeriodic || context.isSimulated || plan.judgedBy?.includes('messages') === false) return;
  await cluster.links.onMessage?.((line) => {
    // After a gap, these messages may differ from the stored ones.
    hasGap ||= 'unheard' in line;
    if (hasGap || isOver()) return false;
    messages.push(line);
    records += 1;
    return false;
  });
}

/**
 * Each check compares all statuses, and reads the whole run if it has a suspicion. So the interval grows with the run,
 * which keeps the total cost linear.
 */
function intervalNs(elapsedNs: number): number {
  return Math.max(intervalNsMin, elapsedNs / (elapsedNs < earlyNs ? 4 : 2));
}
