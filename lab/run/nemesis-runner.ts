import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { withoutDiskFaults } from '../support/check-outcome.ts';
import type { NemesisEvent, NodeId } from '../formats/history/history.ts';
import { LabError, messageOf } from '../support/lab-error.ts';
import { fallbackFor, fallbackId } from './nemesis/disks.ts';
import { nemesisFor } from './nemesis/nemeses.ts';
import type { Context, Resolution, ResolvedFault, View } from './nemesis/nemesis.ts';
import { pinnedFault, pinnedRemark, resolvePinned, turnOf, type Pins } from './nemesis/pins.ts';
import { needsOfFault } from '../formats/plan/needs-of-fault.ts';
import { affectsDisks, impairsNodes, type Fault, type Step } from '../formats/plan/plan.ts';
import { viewOf } from './nemesis-view.ts';
import { ScheduleTime } from './schedule-time.ts';
import type { Stage } from './stage.ts';

const pollIntervalMs = 20;
/** Tolerance for clock rounding: a step that is due within a microsecond starts now. */
const dueWithinMs = 0.001;
/**
 * How long a step waits for a missing target, such as a leader. It equals the time that a node may take to
 * start, because on a busy machine a fully killed cluster may still be down when the next step is due.
 */
const targetWithinMs = 10_000;
/**
 * Administrative requests wait longer for a leader, up to the end of the run, since waiting blocks no other
 * fault.
 */
const leaderWithinMs = 12_000;
/**
 * A fault should start while an operation is in flight. It waits this long for one, and then starts anyway.
 */
const openWithinMs = 500;
const openEveryMs = 1;
/** The time after the schedule within which steps may be retried to complete the coverage. */
const retryWithinMs = 15_000;
/** The polling interval for faults that can end early once they have had their effect. */
const doneEveryMs = 20;

/**
 * Executes a plan's schedule. Steps run concurrently, and their resolved targets are recorded in the history.
 */
export class NemesisRunner {
  readonly stage: Stage;
  readonly #actors: Pick<Context, 'operator' | 'clients'>;
  readonly #pins: Pins;
  /** The target nodes of each step that has started, by step id. */
  readonly #targets = new Map<string, readonly NodeId[]>();
  /** Undefined if the run is driven manually. */
  #time: ScheduleTime | undefined;

  /** @param pins for a replay, the targets that each step had in the recorded run */
  constructor(stage: Stage, actors: Pick<Context, 'operator' | 'clients'>, pins: Pins = new Map()) {
    this.stage = stage;
    this.#actors = actors;
    this.#pins = pins;
  }

  /**
   * Resolves when every step is over. Once the signal aborts, no more steps start, and active faults are
   * healed at once. Rejects with a `LabError` if a fault could not be injected or healed.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, plan } = this.stage;
    const beganNs = clock.nowNs();
    this.#time = new ScheduleTime(clock, beganNs, plan.durationMs);
    const ended = await Promise.allSettled(plan.schedule.map((step) => this.runStep(step, beganNs, signal)));
    const failed = ended.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  /**
   * After the schedule, retries the steps that can still satisfy a coverage requirement, one at a time. Such
   * steps had no target or were rejected the first time.
   * @param lacking returns the names of the coverage requirements that are not yet met
   */
  async secondChances(lacking: () => readonly string[], signal: AbortSignal): Promise<void> {
    const { clock, plan } = this.stage;
    const untilNs = clock.nowNs() + retryWithinMs * 1e6;
    let wanted = lacking();
    for (const step of plan.schedule) {
      if (signal.aborted || clock.nowNs() > untilNs) return;
      if (!needsOfFault(step.fault).some((name) => wanted.includes(name))) continue;
      await this.runStep({ ...step, id: `${step.id}, again`, afterMs: 0 }, clock.nowNs(), signal);
      wanted = lacking();
    }
  }

  /**
   * Executes one step, whose `afterMs` is relative to `beganNs` on the cluster's clock. Resolves when the
   * step is over, which is at once if the signal aborts. Rejects with a `LabError` if the fault could not be
   * injected or healed.
   */
  async runStep(step: Step, beganNs: number, signal: AbortSignal): Promise<void> {
    const { cluster, plan } = this.stage;
    const random = seededRandom(forkSeed(plan.seed, `step-${step.id}`));
    await this.#untilDue(step, beganNs, signal);
    if (step.when !== undefined) await this.#untilCondition(step.when, signal);
    if (signal.aborted) return;
    const resolution = await this.#resolve(step, beganNs, random, signal);
    const pin = this.#pins.get(step.id);
    const fault = pin === undefined ? step.fault : pinnedFault(step.fault, pin);
    if (resolution.kind === 'skipped') {
      this.#record('skipped', { step: step.id, fault, nodes: [], rules: [] }, resolution.reason);
      return;
    }
    const found: ResolvedFault = { step: step.id, fault, nodes: resolution.nodes, rules: resolution.rules };
    // Later steps may refer to these nodes even if this step is skipped.
    this.#targets.set(step.id, found.nodes);
    const remark = pin === undefined ? undefined : pinnedRemark(step.fault, found, this.#view());
    if (cluster.steadyPower === undefined || !affectsDisks(fault))
      return this.#inject(step, found, remark, random, signal);
    this.#record('skipped', found, withoutDiskFaults(cluster.steadyPower).reason);
    const fallback = fallbackFor(fault);
    if (fallback === undefined) return;
    const id = fallbackId(step.id);
    await this.#inject(
      { ...step, id, fault: fallback },
      { ...found, step: id, fault: fallback },
      remark,
      random,
      signal,
    );
  }

  /** Injects a fault whose targets are resolved, and heals it when its step is over. */
  async #inject(
    step: Step,
    found: ResolvedFault,
    remark: string | undefined,
    random: Random,
    signal: AbortSignal,
  ): Promise<void> {
    const { cluster, keeper, plan } = this.stage;
    const context: Context = {
      links: cluster.links,
      control: keeper,
      ...this.#actors,
      view: () => this.#view(),
      snapshotEntries: plan.snapshotEntries,
      random,
      sleep: (ms) => this.stage.sleep(ms, signal),
    };
    const nemesis = nemesisFor(step.fault);
    this.#record('begins', found, remark);
    const begun = await this.#orFail(found, nemesis.begin(found, context));
    const resolved: ResolvedFault = { ...found, nodes: begun?.nodes ?? found.nodes };
    this.#targets.set(step.id, resolved.nodes);
    if (begun?.givenUp !== undefined) {
      this.#record('skipped', resolved, begun.givenUp);
      // The request may still take effect, so it is reverted anyway.
      await this.#orFail(resolved, nemesis.end(resolved, context));
      return;
    }
    this.#record('in-force', resolved);
    if (step.anewEveryMs !== undefined)
      await this.#whileShifting(step, step.anewEveryMs, resolved, random, signal);
    else if (nemesis.isDone === undefined) await this.stage.sleep(step.forMs, signal);
    else await this.#whileActive(step, signal, () => nemesis.isDone?.(resolved, context) === true);
    this.#record('ends', resolved);
    await this.#orFail(resolved, nemesis.end(resolved, context));
    this.#record('over', resolved);
  }

  async #untilDue({ afterMs }: Step, beganNs: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.stage;
    for (;;) {
      const nowMs = this.#time?.nowMs() ?? (clock.nowNs() - beganNs) / 1e6;
      if (afterMs - nowMs < dueWithinMs || signal.aborted) return;
      await this.stage.sleep(afterMs - nowMs, signal);
    }
  }

  #untilCondition({ condition, withinMs }: NonNullable<Step['when']>, signal: AbortSignal): Promise<void> {
    const { observer, configurations } = this.stage;
    const holds = {
      leader: () => observer.leader !== null,
      'two-leaders': () => observer.leaders.length > 1,
      change: () => configurations.possible.length > 1,
    }[condition];
    return this.stage.until(holds, withinMs, signal);
  }

  /**
   * Chooses new sides for a partition every `everyMs`. The time that it takes to change the links is not
   * counted.
   */
  async #whileShifting(
    { id, fault, forMs }: Step,
    everyMs: number,
    first: ResolvedFault,
    random: Random,
    signal: AbortSignal,
  ): Promise<void> {
    await this.stage.sleep(everyMs, signal);
    for (let turn = 2; turn <= forMs / everyMs && !signal.aborted; turn += 1) {
      const found = this.#targetOf(turnOf(id, turn), fault, random);
      if (found.kind === 'resolved') {
        const next = { ...first, nodes: found.nodes, rules: found.rules };
        this.#targets.set(id, next.nodes);
        this.#record('begins', next);
        await this.#orFail(next, this.stage.cluster.links.move(id, next.rules));
        this.#record('in-force', next);
      }
      await this.stage.sleep(everyMs, signal);
    }
  }

  /** Waits until the step's time is up, or until the fault has had its effect. */
  async #whileActive({ forMs }: Step, signal: AbortSignal, isDone: () => boolean): Promise<void> {
    const { clock } = this.stage;
    const untilNs = clock.nowNs() + forMs * 1e6;
    for (;;) {
      const leftMs = (untilNs - clock.nowNs()) / 1e6;
      if (leftMs <= 0 || signal.aborted || isDone()) return;
      await this.stage.sleep(Math.min(leftMs, doneEveryMs), signal);
    }
  }

  async #resolve(step: Step, runBeganNs: number, random: Random, signal: AbortSignal): Promise<Resolution> {
    const { clock, plan, recorder } = this.stage;
    const beganNs = clock.nowNs();
    const waitedMs = () => (clock.nowNs() - beganNs) / 1e6;
    const leftMs = plan.durationMs - (beganNs - runBeganNs) / 1e6;
    const withinMs = impairsNodes(step.fault)
      ? targetWithinMs
      : Math.max(targetWithinMs, Math.min(leaderWithinMs, leftMs));
    for (;;) {
      const resolution = this.#targetOf(step.id, step.fault, random);
      const resolved = resolution.kind === 'resolved';
      const isReady = resolved && (recorder.openOperations > 0 || waitedMs() >= openWithinMs);
      const isHopeless = resolution.kind === 'skipped' && resolution.isFinal === true;
      if (isReady || isHopeless || waitedMs() >= withinMs || signal.aborted) return resolution;
      await this.stage.sleep(resolved ? openEveryMs : pollIntervalMs, signal);
    }
  }

  /**
   * Resolves the target of a step or of one of its turns. A replay uses the recorded target, if there is one.
   */
  #targetOf(name: string, fault: Fault, random: Random): Resolution {
    const pin = this.#pins.get(name);
    const view = this.#view();
    return pin === undefined
      ? nemesisFor(fault).resolve(fault, view, random)
      : resolvePinned(fault, pin, view);
  }

  /**
   * Awaits the injection or healing of a fault. An error is recorded and rethrown as a failure of the lab.
   */
  async #orFail<T>(resolved: ResolvedFault, done: Promise<T>): Promise<T> {
    // A message fault waits for the nodes to send the message, which must not delay the schedule.
    const concernsLinks = resolved.rules.length > 0 && resolved.fault.kind !== 'message';
    try {
      return await (concernsLinks && this.#time !== undefined ? this.#time.during(done) : done);
    } catch (cause) {
      const reason = messageOf(cause);
      this.#record('failed', resolved, reason);
      throw cause instanceof LabError
        ? cause
        : new LabError('links', `${resolved.fault.kind} (${resolved.step}) failed: ${reason}`, { cause });
    }
  }

  #view(): View {
    return viewOf(this.stage, this.#targets);
  }

  #record(
    stage: NemesisEvent['value']['stage'],
    { step, fault, nodes, rules }: ResolvedFault,
    reason?: string,
  ): void {
    this.stage.recorder.record({
      process: 'nemesis',
      type: 'info',
      f: fault.kind,
      value: {
        step,
        stage,
        fault,
        nodes: [...nodes],
        // The link rules are the same at every stage, so the history stores them only once.
        rules: stage === 'in-force' ? [...rules] : [],
        ...(reason === undefined ? {} : { reason }),
      },
    });
  }
}
