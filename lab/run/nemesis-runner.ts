import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { NemesisEvent, NodeId } from '../formats/history/history.ts';
import {
  affectsDisks,
  followsEvents,
  impairsNodes,
  isTriggered,
  runsAlone,
  type Fault,
  type Step,
} from '../formats/plan/plan.ts';
import { parsePlanned, type PlayableScenario } from '../formats/plan/scenario/plan-scenarios.ts';
import { LabError, messageOf } from '../support/lab-error.ts';
import type { Clients } from './clients.ts';
import { guardedDamage } from './damage-guard.ts';
import { leaveBehind } from './leave-behind.ts';
import { viewOf } from './nemesis-view.ts';
import { fallbackFor, fallbackId } from './nemesis/disks.ts';
import { nemesisFor } from './nemesis/nemeses.ts';
import { skipped, type Context, type Resolution, type ResolvedFault, type View } from './nemesis/nemesis.ts';
import { pinnedFault, pinnedRemark, resolvePinned, turnOf, type Pins } from './nemesis/pins.ts';
import { revertWithinMs, type Operator } from './operator.ts';
import { QuietRunner, type QuietStep } from './quiet-phase.ts';
import { Rounds } from './rounds/rounds.ts';
import { notCaptured } from './rounds/waits.ts';
import type { RunContext } from './run-context.ts';
import { StepClock } from './step-clock.ts';
import { Triggers, withNamedOthers, type Trigger } from './triggers.ts';

const pollIntervalMs = 20;
/**
 * How long a plan step waits for its target, such as a leader, to exist. On a busy machine, all nodes may
 * still be restarting from an earlier kill. The wait therefore equals the time that a node is allowed for
 * starting.
 */
const targetWithinMs = 10_000;
/**
 * The longest time that an administrative request, such as a membership change, waits for a leader. This wait
 * can be longer than `targetWithinMs`, because no other fault is delayed by it.
 */
const leaderWithinMs = 12_000;
/**
 * How long a fault waits for a client operation to be in flight, so that the fault can affect that operation.
 * After this time, the fault is injected anyway.
 */
const openWithinMs = 500;
const openEveryMs = 1;
/**
 * How often to check whether a fault has had its intended effect. Some faults are healed as soon as they have
 * had that effect.
 */
const doneEveryMs = 20;

/**
 * Executes a plan's schedule of faults. The steps run concurrently, and the nodes that each step affects are
 * recorded in the history.
 */
export class NemesisRunner {
  readonly context: RunContext;
  readonly rounds: Rounds;
  readonly #actors: Pick<Context, 'operator' | 'clients'>;
  readonly #pins: Pins;
  /** The target nodes of each step that has started, by step id. */
  readonly #targets = new Map<string, readonly NodeId[]>();
  /** The steps that add a spare node, from when they are due until they have finished. */
  readonly #additions = new Set<Step>();
  readonly #clock: StepClock;
  readonly #quiet: QuietRunner;
  readonly #triggers: Triggers;

  /** @param pins for a replay, the nodes that each plan step targeted in the original run */
  constructor(
    context: RunContext,
    actors: { readonly operator: Operator; readonly clients: Clients },
    pins: Pins = new Map(),
  ) {
    this.context = context;
    this.#actors = actors;
    this.#pins = pins;
    this.#clock = new StepClock(context);
    this.#quiet = new QuietRunner(context, actors.clients, pins, (...stage) => this.#record(...stage));
    this.#triggers = new Triggers(context);
    this.rounds = new Rounds(context, actors.clients, this.#triggers, {
      inject: (...args) => this.runTriggered(...args),
      quiet: (step) => this.quiet(step, context.signal),
      settle: () => actors.operator.settle(revertWithinMs),
    });
  }

  /**
   * Runs all plan steps, and resolves when they have finished. Once the signal aborts, no more steps start,
   * and active faults are healed immediately. If a fault could not be injected or healed, stops the run and
   * rejects with a `LabError`.
   */
  run(signal: AbortSignal): Promise<void> {
    const running = [this.#runTimed(signal)];
    if (this.context.plan.schedule.some(isTriggered)) running.push(this.#triggers.run(this, signal));
    return this.awaitSteps(running);
  }

  async #runTimed(signal: AbortSignal): Promise<void> {
    const { clock, plan } = this.context;
    let beganNs = clock.nowNs();
    this.#clock.startSchedule(beganNs);
    const running: Promise<void>[] = [];
    const rounds = Map.groupBy(plan.schedule, ({ round }) => round);
    const timed = plan.schedule.filter((each): boolean => !isTriggered(each));
    const ids = new Set<string | undefined>(timed.map(({ id }) => id));
    const scenariosBefore = Map.groupBy(
      (plan.scenarios ?? []).map((each, at) => parsePlanned(each, plan, at)),
      ({ before }) => (ids.has(before) ? before : undefined),
    );
    for (const step of timed) {
      const scenarios = scenariosBefore.get(step.id);
      if (scenarios !== undefined) {
        await this.awaitSteps(running.splice(0));
        await this.#runScenarios(scenarios, false);
        beganNs = clock.nowNs() - step.afterMs * 1e6;
        this.#clock.startSchedule(beganNs);
      }
      if (step.round !== undefined) {
        const steps = rounds.get(step.round) ?? [];
        if (step !== steps[0]) continue;
        await this.awaitSteps(running.splice(0));
        await this.rounds.runSteps(steps);
        beganNs = clock.nowNs() - Math.max(...steps.map(({ afterMs, forMs }) => afterMs + forMs)) * 1e6;
        this.#clock.startSchedule(beganNs);
        continue;
      }
      if (!runsAlone(step.fault)) {
        running.push(this.runStep(step, beganNs, signal));
        continue;
      }
      await this.awaitSteps(running.splice(0));
      await this.runStep(step, beganNs, signal);
      beganNs = clock.nowNs() - step.afterMs * 1e6;
      this.#clock.startSchedule(beganNs);
    }
    await this.awaitSteps(running);
    await this.#runScenarios(scenariosBefore.get(undefined) ?? [], true);
  }

  async #runScenarios(scenarios: readonly PlayableScenario[], endsPlan: boolean): Promise<void> {
    for (const scenario of scenarios) {
      const isReplayed = this.#pins.has(`${scenario.idPrefix}1`);
      await this.rounds.run(scenario, isReplayed, endsPlan && scenario === scenarios.at(-1));
    }
  }

  /**
   * Runs a quiet phase now. Resolves with false if this or an earlier one did not converge.
   * @param heal ends the caller's faults. It is called once the majority is cut off from the other nodes.
   */
  quiet(step: QuietStep, signal: AbortSignal, heal?: () => Promise<void>): Promise<boolean> {
    return this.#quiet.run(step, signal, heal);
  }

  /** Returns the target nodes of a step that has started. */
  targetsOf(id: string): readonly NodeId[] | undefined {
    return this.#targets.get(id);
  }

  /** Waits on the clock of the schedule. */
  sleep(ms: number, signal: AbortSignal): Promise<void> {
    return this.#clock.sleep(ms, signal);
  }

  /** Waits for all steps. A failure stops the run at once, and is rethrown when they have ended. */
  async awaitSteps(steps: readonly Promise<void>[]): Promise<void> {
    for (const step of steps) step.catch((error: unknown) => this.context.fail(error));
    const ended = await Promise.allSettled(steps);
    const failed = ended.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  /**
   * Executes one plan step, starting `step.afterMs` after the time `beganNs` on the cluster's clock. Resolves
   * when the step has finished; aborting the signal finishes it immediately. Rejects with a `LabError` if the
   * fault could not be injected or healed.
   * @param hasWorkload whether clients are running. If so, the fault waits for an operation to be in flight.
   */
  async runStep(step: Step, beganNs: number, signal: AbortSignal, hasWorkload = true): Promise<void> {
    const random = this.#randomOf(step);
    await this.#clock.untilDue(step.afterMs, beganNs, signal);
    if (step.fault.kind === 'membership' && step.fault.change === 'add') this.#additions.add(step);
    using _finished = { [Symbol.dispose]: () => void this.#additions.delete(step) };
    if (step.when !== undefined) await this.#untilCondition(step.when, signal);
    // Plans request a change shortly after a partition begins. The checks need that partition to be in effect.
    if (step.fault.kind === 'membership' && !this.context.isSimulated) await this.#clock.untilLinksChanged();
    if (signal.aborted) return;
    if (step.fault.kind === 'quiet') {
      await this.quiet(step, signal);
      return;
    }
    const resolution = await this.#resolve(step, beganNs, random, signal, hasWorkload);
    await this.#carryOut(step, resolution, random, signal);
  }

  /** A triggered step does not wait for its target. In a replay, it follows its event and not the recorded nodes. */
  runTriggered(step: Step, { event, view }: Trigger, signal: AbortSignal): Promise<void> {
    const random = this.#randomOf(step);
    const isUncaptured =
      step.round !== undefined && step.fault.kind === 'message' && !this.#triggers.seesMessages;
    const resolution = isUncaptured
      ? skipped('missing-feature', notCaptured)
      : nemesisFor(step.fault).resolve(step.fault, { ...this.#view(), ...view }, random);
    return this.#carryOut(
      { ...step, fault: withNamedOthers(step.fault, view) },
      resolution,
      random,
      signal,
      event,
    );
  }

  #randomOf({ id }: Step): Random {
    return seededRandom(forkSeed(this.context.plan.seed, `step-${id}`));
  }

  /** Injects the fault of a step or a substitute for it, or records why the step is skipped. */
  async #carryOut(
    step: Step,
    resolution: Resolution,
    random: Random,
    signal: AbortSignal,
    trigger?: Trigger['event'],
  ): Promise<void> {
    const { cluster } = this.context;
    const pin = followsEvents(step) ? undefined : this.#pins.get(step.id);
    const fault = pin === undefined ? step.fault : pinnedFault(step.fault, pin);
    if (resolution.kind === 'skipped') {
      this.#record('skipped', { step: step.id, fault, trigger, nodes: [], rules: [] }, resolution.reason);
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
    this.#record('skipped', found, cluster.diskFaultsSkipped.reason);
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
    const { cluster, keeper, plan, progress } = this.context;
    const tools: Context = {
      links: cluster.links,
      control: keeper,
      ...this.#actors,
      view: () => this.#view(),
      damage: (resolved) => guardedDamage(this.context, resolved, tools, signal),
      snapshotEntries: plan.snapshotEntries,
      isTriggered: followsEvents(step),
      random,
      sleep: (ms) => this.context.sleep(ms, signal),
      delaySchedule: (work) => this.#clock.waitForNodes(work),
    };
    const nemesis = nemesisFor(step.fault);
    // A change of the faults would make a progress check void.
    if (progress.current !== undefined) await progress.current;
    this.#record('begins', found, remark);
    const begun = await this.#orFail(found, nemesis.begin(found, tools));
    const resolved: ResolvedFault = { ...found, nodes: begun?.nodes ?? found.nodes };
    this.#targets.set(step.id, resolved.nodes);
    if (begun?.givenUp !== undefined) {
      this.#record('skipped', resolved, begun.givenUp);
      // The abandoned request, such as a membership change, may still take effect, so revert it anyway.
      await this.#orFail(resolved, nemesis.end(resolved, tools));
      return;
    }
    this.#record('in-force', resolved);
    if (step.anewEveryMs !== undefined)
      await this.#whileShifting(step, step.anewEveryMs, resolved, random, signal);
    else if (step.until !== undefined) await this.#triggers.untilEnd(step, resolved, signal);
    else if (step.fault.kind === 'fall-behind' && step.fault.writes !== undefined)
      await leaveBehind(
        this.context,
        tools,
        { ...resolved, writes: step.fault.writes, forMs: step.forMs },
        signal,
      );
    else if (nemesis.isDone === undefined) await this.#clock.sleep(step.forMs, signal);
    else await this.#whileActive(step, signal, () => nemesis.isDone?.(resolved, tools) === true);
    if (this.#awaitsAddition(resolved)) {
      await this.context.until(() => !this.#awaitsAddition(resolved), leaderWithinMs, signal);
      await this.#clock.sleep(step.forMs, signal);
    }
    if (progress.current !== undefined) await progress.current;
    // After a failure of the lab, healing could hang on the same cause.
    if (this.context.failure !== undefined) return;
    this.#record('ends', resolved);
    await this.#orFail(resolved, nemesis.end(resolved, tools));
    this.#record('over', resolved);
  }

  /**
   * Whether the fault isolates a spare node whose addition is due, but still waits for a leader or an earlier
   * change. Only its first addition can show a promotion without catching up, so the step cannot be repeated later.
   */
  #awaitsAddition({ fault, nodes }: ResolvedFault): boolean {
    if (this.context.isSimulated || fault.kind !== 'partition' || this.#additions.size === 0) return false;
    const { spares } = this.#view();
    return fault.target === 'spare' && nodes.every((node) => spares.includes(node));
  }

  #untilCondition({ condition, withinMs }: NonNullable<Step['when']>, signal: AbortSignal): Promise<void> {
    const { observer, configurations } = this.context;
    const holds = {
      leader: () => observer.leader !== null,
      'two-leaders': () => observer.leaders.length > 1,
      change: () => configurations.possible.length > 1,
    }[condition];
    return this.context.until(holds, withinMs, signal);
  }

  /**
   * Moves a partition by choosing new sides every `everyMs`. The time spent changing the links counts neither
   * towards `everyMs` nor towards the step's duration.
   */
  async #whileShifting(
    { id, fault, forMs }: Step,
    everyMs: number,
    first: ResolvedFault,
    random: Random,
    signal: AbortSignal,
  ): Promise<void> {
    await this.context.sleep(everyMs, signal);
    for (let turn = 2; turn <= forMs / everyMs && !signal.aborted; turn += 1) {
      const found = this.#targetOf(turnOf(id, turn), fault, random);
      if (found.kind === 'resolved') {
        const next = { ...first, nodes: found.nodes, rules: found.rules };
        this.#targets.set(id, next.nodes);
        this.#record('begins', next);
        await this.#orFail(next, this.context.cluster.links.move(id, next.rules));
        this.#record('in-force', next);
      }
      await this.context.sleep(everyMs, signal);
    }
  }

  /**
   * Waits until the plan step's duration has passed, or until `isDone` reports that the fault has had its
   * effect.
   */
  async #whileActive({ forMs }: Step, signal: AbortSignal, isDone: () => boolean): Promise<void> {
    const { clock } = this.context;
    const untilNs = clock.nowNs() + forMs * 1e6;
    for (;;) {
      const leftMs = (untilNs - clock.nowNs()) / 1e6;
      if (leftMs <= 0 || signal.aborted || isDone()) return;
      await this.context.sleep(Math.min(leftMs, doneEveryMs), signal);
    }
  }

  async #resolve(
    step: Step,
    runBeganNs: number,
    random: Random,
    signal: AbortSignal,
    hasWorkload: boolean,
  ): Promise<Resolution> {
    const { clock, plan, recorder } = this.context;
    const beganNs = clock.nowNs();
    const waitedMs = () => (clock.nowNs() - beganNs) / 1e6;
    const leftMs = plan.durationMs - (beganNs - runBeganNs) / 1e6;
    const withinMs = impairsNodes(step.fault)
      ? targetWithinMs
      : Math.max(targetWithinMs, Math.min(leaderWithinMs, leftMs));
    for (;;) {
      const resolution = this.#targetOf(step.id, step.fault, random);
      const resolved = resolution.kind === 'resolved';
      const isReady = resolved && (!hasWorkload || recorder.openOperations > 0 || waitedMs() >= openWithinMs);
      const isHopeless = resolution.kind === 'skipped' && resolution.isFinal === true;
      if (isReady || isHopeless || waitedMs() >= withinMs || signal.aborted) return resolution;
      await this.context.sleep(resolved ? openEveryMs : pollIntervalMs, signal);
    }
  }

  /**
   * Chooses the target nodes for a plan step, or for one round of a moving partition. A replay reuses the
   * nodes that the original run recorded under `name`, if there are any.
   */
  #targetOf(name: string, fault: Fault, random: Random): Resolution {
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
      return await this.context.unlessFailed(this.#clock.during(resolved, done));
    } catch (cause) {
      if (cause === this.context.failure) throw cause;
      const reason = messageOf(cause);
      this.#record('failed', resolved, reason);
      throw cause instanceof LabError
        ? cause
        : new LabError('links', `${resolved.fault.kind} (${resolved.step}) failed: ${reason}`, { cause });
    }
  }

  #view(): View {
    return viewOf(this.context, this.#targets);
  }

  #record(
    stage: NemesisEvent['value']['stage'],
    { step, fault, trigger, nodes, rules }: ResolvedFault,
    reason?: string,
  ): void {
    this.context.recorder.record({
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
