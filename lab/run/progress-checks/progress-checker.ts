import { isUnmet, type ProgressCheck, type ProgressOutcome } from '../../check/progress/progress-check.ts';
import { ProgressTracker } from '../../check/progress/progress-tracker.ts';
import { eventGapMsMax } from '../../check/progress/promptness.ts';
import { isViolation } from '../../check/progress/stalls.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ProgressDemand } from '../../formats/history/history.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { waitFactorMax } from '../../support/overload.ts';
import type { Recorder } from '../recorder.ts';
import { Probes, type ProbeSender } from './probes.ts';
import { ReplicationRecorder } from './replication-recorder.ts';
import { suspicionMsOf } from '../../check/progress/limits.ts';

interface Context {
  readonly plan: Plan;
  readonly cluster: Cluster;
  readonly guarantees: Guarantees;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
  until(holds: () => boolean, withinMs: number): Promise<void>;
  fail(error: unknown): void;
}

/** A check ends without a result after this multiple of its limit: the longest wait for a stall, and as long to advance. */
const limitsPerCheck = 2 * waitFactorMax;
/** Advice is not worth a long wait. */
const limitsPerAdvice = 2;

/**
 * Runs progress checks, one at a time. During a check the load stops and the faults stay as they are, so that nothing
 * but a bug can keep the majority from advancing. `check/progress/rule.ts` decides when it ends.
 */
export class ProgressChecker {
  readonly tracker: ProgressTracker;
  /** Called at a stall that violates a property, while the faults that led to it are still active. */
  onStall: ((property: ProgressDemand['property']) => void) | undefined;
  /** Set once the clients may write. Without it, every check is void. */
  sender: Omit<ProbeSender, 'change'> | undefined;
  /** The check in progress. */
  current: Promise<ProgressOutcome> | undefined;
  readonly #context: Context;
  readonly #replication: ReplicationRecorder;

  constructor(context: Context) {
    this.#context = context;
    this.tracker = new ProgressTracker(context.plan);
    this.#replication = new ReplicationRecorder(context.cluster.links, context.recorder);
    for (const event of context.recorder.events) this.tracker.take(event);
    context.recorder.onEvent((event) => this.tracker.take(event));
  }

  get suspicionMs(): number {
    return suspicionMsOf(this.#context.plan);
  }

  /** The checks that have ended with a majority that was still not done. */
  get unmet(): ProgressCheck[] {
    return this.tracker.checks.filter(({ end, outcome }) => end !== undefined && isUnmet(outcome));
  }

  /** @param change requests the membership change that the demand includes */
  async check(demand: ProgressDemand, change?: ProbeSender['change']): Promise<ProgressOutcome> {
    while (this.current !== undefined) await this.current;
    const { sender, tracker } = this;
    if (sender === undefined || tracker.majorityFor(demand) === undefined || this.#context.signal.aborted)
      return 'void';
    const probes = new Probes({ ...sender, change }, (error) => this.#context.fail(error));
    this.current = this.#run(demand, probes).finally(() => (this.current = undefined));
    return this.current;
  }

  async #run(demand: ProgressDemand, probes: Probes): Promise<ProgressOutcome> {
    const { cluster, guarantees, recorder, signal } = this.#context;
    const record = (stage: 'begins' | 'waits' | 'ends'): void =>
      recorder.observe({
        f: 'progress-check',
        value: { stage, ...demand, ...(this.#replication.seesMessages && { seesMessages: true }) },
      });
    record('begins');
    const check = this.tracker.checks.at(-1);
    if (check === undefined) throw new Error('a majority must give a progress check');
    // Other phases have no random faults, and a quiet phase has frozen them itself.
    const freezes = this.tracker.cluster.conditions.phase === 'faults' && demand.stableMs === undefined;
    if (freezes) cluster.freezeFaults?.(true);
    await this.#replication.start();
    const hasTime = (): boolean =>
      recorder.timeNs() - check.start.time <
      (check.isAdvisory ? limitsPerAdvice : limitsPerCheck) * check.limitMs * 1e6;
    while (check.end === undefined && hasTime() && !signal.aborted) {
      const { goal } = check;
      probes.send(check);
      await this.#context.until(() => check.end !== undefined || check.goal !== goal, eventGapMsMax / 2);
      if (check.goal === goal) record('waits');
    }
    this.#replication.stop();
    record('ends');
    if (isViolation(check, guarantees)) this.onStall?.(demand.property);
    await probes.ended();
    if (freezes && !signal.aborted) cluster.freezeFaults?.(false);
    return check.outcome;
  }
}
