import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { NemesisEvent, NodeId } from '../formats/history/history.ts';
import { affectsDisks, followsEvents, type Fault, type Step } from '../formats/plan/plan.ts';
import { LabError, messageOf } from '../support/lab-error.ts';
import { guardedDamage } from './damage-guard.ts';
import { leaveBehind } from './leave-behind.ts';
import { viewOf } from './nemesis-view.ts';
import { fallbackFor, fallbackId } from './nemesis/disks.ts';
import { nemesisFor } from './nemesis/nemeses.ts';
import {
  skipped,
  type Context,
  type Resolution,
  type ResolvedFault,
  type NemesisView,
} from './nemesis/nemesis.ts';
import { pinnedFault, pinnedRemark, resolvePinned, type Pins } from './nemesis/pins.ts';
import { notCaptured } from './rounds/waits.ts';
import type { RunContext } from './run-context.ts';
import type { ActiveStep, Pacing } from './schedule-executor.ts';
import { withNamedOthers, type Trigger, type Triggers } from './triggers.ts';

/**
 * The longest time that an administrative request, such as a membership change, waits for a leader. This wait
 * can be longer than that for another target, because no other fault is delayed by it.
 */
export const leaderWithinMs = 12_000;
/**
 * How often to check whether a fault has had its intended effect. Some faults are healed as soon as they have
 * had that effect.
 */
const doneEveryMs = 20;

type Actors = Pick<Context, 'operator' | 'clients' | 'lacksMajority'>;

/** Chooses the nodes of a fault that is due, injects and heals it, and records each stage in the history. */
export class FaultInjector {
  readonly #context: RunContext;
  readonly #actors: Actors;
  readonly #pins: Pins;
  readonly #pacing: Pacing | undefined;
  readonly #triggers: Triggers;
  /** The target nodes of each step that has started, by step id. */
  readonly #targets = new Map<string, readonly NodeId[]>();

  constructor(context: RunContext, actors: Actors, pins: Pins, triggers: Triggers, pacing?: Pacing) {
    this.#context = context;
    this.#actors = actors;
    this.#pins = pins;
    this.#pacing = pacing;
    this.#triggers = triggers;
  }

  targetsOf(id: string): readonly NodeId[] | undefined {
    return this.#targets.get(id);
  }

  /** Injects the fault of a line or a triggered step. It does not wait for its target, and a replay does not pin that. */
  injectNow(step: Step, { event, view }: Trigger, signal: AbortSignal): Promise<void> {
    const random = this.randomOf(step);
    const isUncaptured =
      step.round !== undefined && step.fault.kind === 'message' && !this.#triggers.seesMessages;
    const resolution = isUncaptured
      ? skipped('missing-feature', notCaptured)
      : nemesisFor(step.fault).resolve(step.fault, { ...this.#view(), ...view }, random);
    return this.carryOut(
      { ...step, fault: withNamedOthers(step.fault, view) },
      resolution,
      random,
      signal,
      event,
    );
  }

  randomOf({ id }: Step): Random {
    return seededRandom(forkSeed(this.#context.plan.seed, `step-${id}`));
  }

  /** Injects the fault of a step or a substitute for it, or records why the step is skipped. */
  async carryOut(
    step: Step,
    resolution: Resolution,
    random: Random,
    signal: AbortSignal,
    trigger?: Trigger['event'],
  ): Promise<void> {
    const { cluster } = this.#context;
    const pin = followsEvents(step) ? undefined : this.#pins.get(step.id);
    const fault = pin === undefined ? step.fault : pinnedFault(step.fault, pin);
    if (resolution.kind === 'skipped') {
      this.record('skipped', { step: step.id, fault, trigger, nodes: [], rules: [] }, resolution.reason);
      return;
    }
    const found: ResolvedFault = {
      step: step.id,
      fault,
      trigger,
      nodes: resolution.nodes,
      rules: resolution.rules,
    };
    // Store the target nodes even if this step is skipped below, because a later step can refer to the same
    // nodes (`like:<step>`).
    this.#targets.set(step.id, found.nodes);
    const remark = pin === undefined ? resolution.remark : pinnedRemark(step.fault, found, this.#view());
    if (cluster.diskFaultsSkipped === undefined || !affectsDisks(fault)) {
      await this.#inject(step, found, remark, random, signal);
      return;
    }
    this.record('skipped', found, cluster.diskFaultsSkipped.reason);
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

  /** Injects a fault whose target nodes have been chosen, and heals the fault at the end of its plan step. */
  async #inject(
    step: Step,
    found: ResolvedFault,
    remark: string | undefined,
    random: Random,
    signal: AbortSignal,
  ): Promise<void> {
    const { cluster, controller, plan, progress } = this.#context;
    const tools: Context = {
      links: cluster.links,
      control: controller,
      ...this.#actors,
      view: () => this.#view(),
      damage: (resolved) => guardedDamage(this.#context, resolved, tools, signal),
      snapshotEntries: plan.snapshotEntries,
      isTriggered: followsEvents(step),
      random,
      sleep: (ms) => this.#context.sleep(ms, signal),
      delaySchedule: (work) => this.#pacing?.waitForNodes(work) ?? work,
    };
    const nemesis = nemesisFor(step.fault);
    // A change of the faults would make a progress check void.
    if (progress.current !== undefined) await progress.current;
    this.record('begins', found, remark);
    const begun = await this.#orFail(found, nemesis.begin(found, tools));
    const resolved: ResolvedFault = { ...found, nodes: begun?.nodes ?? found.nodes };
    this.#targets.set(step.id, resolved.nodes);
    if (begun?.givenUp !== undefined) {
      this.record('skipped', resolved, begun.givenUp);
      // The abandoned request, such as a membership change, may still take effect, so revert it anyway.
      await this.#orFail(resolved, nemesis.end(resolved, tools));
      return;
    }
    this.record('in-force', resolved);
    const active = { step, resolved, random, signal };
    const hold = (): Promise<void> => this.#hold(active, tools);
    await (this.#pacing?.hold(active, hold) ?? hold());
    if (progress.current !== undefined) await progress.current;
    // After a failure of the lab, healing could hang on the same cause.
    if (this.#context.failure !== undefined) return;
    this.record('ends', resolved);
    await this.#orFail(resolved, nemesis.end(resolved, tools));
    this.record('over', resolved);
  }

  /** Waits until the fault is due to end. */
  #hold({ step, resolved, signal }: ActiveStep, tools: Context): Promise<void> {
    const { fault, forMs } = step;
    if (fault.kind === 'fall-behind' && fault.writes !== undefined)
      return leaveBehind(this.#context, tools, { ...resolved, writes: fault.writes, forMs }, signal);
    const nemesis = nemesisFor(fault);
    if (nemesis.isDone === undefined) return (this.#pacing ?? this.#context).sleep(forMs, signal);
    return this.#whileActive(step, signal, () => nemesis.isDone?.(resolved, tools) === true);
  }

  /** Gives an active partition new sides. */
  async move(next: ResolvedFault): Promise<void> {
    this.#targets.set(next.step, next.nodes);
    this.record('begins', next);
    await this.#orFail(next, this.#context.cluster.links.move(next.step, next.rules));
    this.record('in-force', next);
  }

  /**
   * Waits until the plan step's duration has passed, or until `isDone` reports that the fault has had its
   * effect.
   */
  async #whileActive({ forMs }: Step, signal: AbortSignal, isDone: () => boolean): Promise<void> {
    const { clock } = this.#context;
    const untilNs = clock.nowNs() + forMs * 1e6;
    for (;;) {
      const leftMs = (untilNs - clock.nowNs()) / 1e6;
      if (leftMs <= 0 || signal.aborted || isDone()) return;
      await this.#context.sleep(Math.min(leftMs, doneEveryMs), signal);
    }
  }

  /**
   * Chooses the target nodes for a plan step, or for one round of a moving partition. A replay reuses the
   * nodes that the original run recorded under `name`, if there are any.
   */
  targetOf(name: string, fault: Fault, random: Random): Resolution {
    const pin = this.#pins.get(name);
    const view = this.#view();
    return pin === undefined
      ? nemesisFor(fault).resolve(fault, view, random)
      : resolvePinned(fault, pin, view);
  }

  /**
   * Awaits the injection or healing of a fault. An error is recorded in the history and rethrown as a
   * `LabError`, so that the nodes are not blamed for it.
   */
  async #orFail<T>(resolved: ResolvedFault, done: Promise<T>): Promise<T> {
    try {
      return await this.#context.unlessFailed(this.#pacing?.during(resolved, done) ?? done);
    } catch (cause) {
      if (cause === this.#context.failure) throw cause;
      const reason = messageOf(cause);
      this.record('failed', resolved, reason);
      throw cause instanceof LabError
        ? cause
        : new LabError('links', `${resolved.fault.kind} (${resolved.step}) failed: ${reason}`, { cause });
    }
  }

  #view(): NemesisView {
    return viewOf(this.#context, this.#targets);
  }

  record(
    stage: NemesisEvent['value']['stage'],
    { step, fault, trigger, nodes, rules }: ResolvedFault,
    reason?: string,
  ): void {
    this.#context.recorder.record({
      process: 'nemesis',
      type: 'info',
      f: fault.kind,
      value: {
        step,
        stage,
        fault,
        nodes: [...nodes],
        // To keep the history small, the link rules are stored only in the event in which the fault becomes
        // active.
        rules: stage === 'in-force' ? [...rules] : [],
        ...(trigger && { trigger }),
        ...(reason === undefined ? {} : { reason }),
      },
    });
  }
}
