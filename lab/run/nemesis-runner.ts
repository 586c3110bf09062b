import type { Random } from '@raft-lab/workloads';
import type { NodeId } from '../formats/history/history.ts';
import { impairsNodes, isTriggered, runsAlone, type Step } from '../formats/plan/plan.ts';
import { parsePlanned, type PlayableScenario } from '../formats/plan/scenario/plan-scenarios.ts';
import type { Clients } from './clients.ts';
import { FaultInjector, leaderWithinMs } from './fault-injector.ts';
import type { Resolution } from './nemesis/nemesis.ts';
import type { Pins } from './nemesis/pins.ts';
import { revertWithinMs, type Operator } from './operator.ts';
import { QuietRunner, type QuietStep } from './quiet-phase.ts';
import { Rounds } from './rounds/rounds.ts';
import type { RunContext } from './run-context.ts';
import { StepClock } from './step-clock.ts';
import { Triggers, type Trigger } from './triggers.ts';

/** A poll sends no request, so it can be several times as frequent as the observer's. */
const pollIntervalMs = 20;
/**
 * How long a plan step waits for its target, such as a leader, to exist. On a busy machine, all nodes may
 * still be restarting from an earlier kill. The wait therefore equals the time that a node is allowed for
 * starting.
 */
const targetWithinMs = 10_000;
/**
 * How long a fault waits for a client operation to be in flight, so that the fault can affect that operation.
 * After this time, the fault is injected anyway.
 */
const openWithinMs = 500;
/** A request may be open for only a few milliseconds. */
const openEveryMs = 1;

/** Decides when each step and scenario of a plan begins. `FaultInjector` carries out their faults. */
export class NemesisRunner {
  readonly context: RunContext;
  readonly rounds: Rounds;
  readonly #pins: Pins;
  readonly #injector: FaultInjector;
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
    this.#pins = pins;
    this.#clock = new StepClock(context);
    this.#quiet = new QuietRunner(context, actors.clients, pins, (...stage) =>
      this.#injector.record(...stage),
    );
    this.#triggers = new Triggers(context);
    this.#injector = new FaultInjector(
      context,
      { ...actors, lacksMajority: (node) => this.rounds.lacksMajority(node) },
      pins,
      this.#clock,
      this.#triggers,
    );
    this.rounds = new Rounds(context, actors.clients, this.#triggers, {
      inject: (...args) => this.runTriggered(...args),
      quiet: (step, heal) => this.quiet(step, context.signal, heal),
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
    const { plan } = this.context;
    let beganNs = this.#startScheduleAt(0);
    const running: Promise<void>[] = [];
    /** Waits for all earlier steps. However long the work takes, the schedule then continues from `resumeAtMs`. */
    const runAlone = async (resumeAtMs: number, work: () => Promise<void>): Promise<void> => {
      await this.awaitSteps(running.splice(0));
      await work();
      beganNs = this.#startScheduleAt(resumeAtMs);
    };
    const rounds = Map.groupBy(plan.schedule, ({ round }) => round);
    const timed = plan.schedule.filter((each): boolean => !isTriggered(each));
    const ids = new Set<string | undefined>(timed.map(({ id }) => id));
    const scenariosBefore = Map.groupBy(
      (plan.scenarios ?? []).map((each, at) => parsePlanned(each, plan, at)),
      ({ before }) => (ids.has(before) ? before : undefined),
    );
    for (const step of timed) {
      const scenarios = scenariosBefore.get(step.id);
      if (scenarios !== undefined) await runAlone(step.afterMs, () => this.#runScenarios(scenarios, false));
      if (step.round !== undefined) {
        const steps = rounds.get(step.round) ?? [];
        const endMs = Math.max(...steps.map(({ afterMs, forMs }) => afterMs + forMs));
        if (step === steps[0]) await runAlone(endMs, () => this.rounds.runSteps(steps));
      } else if (runsAlone(step.fault))
        await runAlone(step.afterMs, () => this.runStep(step, beganNs, signal));
      else running.push(this.runStep(step, beganNs, signal));
    }
    await this.awaitSteps(running);
    await this.#runScenarios(scenariosBefore.get(undefined) ?? [], true);
  }

  /** Returns when a schedule that had never waited would have begun. */
  #startScheduleAt(positionMs: number): number {
    const beganNs = this.context.clock.nowNs() - positionMs * 1e6;
    this.#clock.startSchedule(beganNs);
    return beganNs;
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
    return this.#injector.targetsOf(id);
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
    const random = this.#injector.randomOf(step);
    await this.#clock.untilDue(step.afterMs, beganNs, signal);
    using _due = this.#injector.markDue(step);
    if (step.when !== undefined) await this.#untilCondition(step.when, signal);
    // Plans request a change shortly after a partition begins. The checks need that partition to be in effect.
    if (step.fault.kind === 'membership' && !this.context.isSimulated) await this.#clock.untilLinksChanged();
    if (signal.aborted) return;
    if (step.fault.kind === 'quiet') {
      await this.quiet(step, signal);
      return;
    }
    const resolution = await this.#resolve(step, beganNs, random, signal, hasWorkload);
    await this.#injector.carryOut(step, resolution, random, signal);
  }

  runTriggered(step: Step, trigger: Trigger, signal: AbortSignal): Promise<void> {
    return this.#injector.injectNow(step, trigger, signal);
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
      const resolution = this.#injector.targetOf(step.id, step.fault, random);
      const resolved = resolution.kind === 'resolved';
      const isReady = resolved && (!hasWorkload || recorder.openOperations > 0 || waitedMs() >= openWithinMs);
      const isHopeless = resolution.kind === 'skipped' && resolution.isFinal === true;
      if (isReady || isHopeless || waitedMs() >= withinMs || signal.aborted) return resolution;
      await this.context.sleep(resolved ? openEveryMs : pollIntervalMs, signal);
    }
  }
}
