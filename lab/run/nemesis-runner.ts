import type { Random } from '@raft-lab/workloads';
import { impairsNodes, type Step } from '../formats/plan/plan.ts';
import { playableScenarios, type PlayableScenario } from '../formats/plan/scenario/plan-scenarios.ts';
import type { Clients } from './clients.ts';
import { FaultInjector, leaderWithinMs } from './fault-injector.ts';
import type { Resolution } from './nemesis/nemesis.ts';
import type { Pins } from './nemesis/pins.ts';
import { revertWithinMs, type Operator } from './operator.ts';
import { QuietRunner, type QuietStep } from './quiet-phase.ts';
import { Rounds } from './rounds/rounds.ts';
import type { RunContext } from './run-context.ts';
import type { ScheduleExecutor } from './schedule-executor.ts';
import { Triggers } from './triggers.ts';

/** A poll sends no request, so it can be several times as frequent as the observer's. */
const pollIntervalMs = 20;
/**
 * How long a fault waits for its target, such as a leader, to exist. On a busy machine, all nodes may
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

/** Of the runner, only `context` is set when this function is called. */
export type CreateSchedule = (nemesis: NemesisRunner) => ScheduleExecutor;

interface InjectOptions {
  /** Whether clients are running, as by default. If so, the fault waits for an operation to be in flight. */
  readonly hasWorkload?: boolean;
  /** The time until the plan ends, beyond which a request does not wait for a leader. By default, its whole duration. */
  readonly leftMs?: number;
}

/** Runs the scenarios of a plan, and the single faults that a user or a schedule asks for. */
export class NemesisRunner {
  readonly context: RunContext;
  readonly rounds: Rounds;
  readonly triggers: Triggers;
  readonly injector: FaultInjector;
  /** Undefined unless the plan has steps. */
  readonly schedule: ScheduleExecutor | undefined;
  readonly #pins: Pins;
  readonly #quiet: QuietRunner;

  /** @param pins for a replay, the nodes that each fault targeted in the original run */
  constructor(
    context: RunContext,
    actors: { readonly operator: Operator; readonly clients: Clients },
    pins: Pins = new Map(),
    createSchedule?: CreateSchedule,
  ) {
    this.context = context;
    this.#pins = pins;
    this.schedule = createSchedule?.(this);
    this.#quiet = new QuietRunner(context, actors.clients, pins, (...stage) =>
      this.injector.record(...stage),
    );
    this.triggers = new Triggers(context);
    this.injector = new FaultInjector(
      context,
      { ...actors, lacksMajority: (node) => this.rounds.lacksMajority(node) },
      pins,
      this.triggers,
      this.schedule?.pacing,
    );
    this.rounds = new Rounds(context, actors.clients, this.triggers, {
      inject: (...args) => this.injector.injectNow(...args),
      quiet: (step, heal) => this.quiet(step, context.signal, heal),
      settle: () => actors.operator.settle(revertWithinMs),
    });
  }

  /**
   * Runs the whole plan. Once the signal aborts, no more faults begin, and active ones are healed immediately. If a
   * fault could not be injected or healed, stops the run and rejects with a `LabError`.
   */
  run(signal: AbortSignal): Promise<void> {
    return (
      this.schedule?.run(signal) ??
      this.awaitAll([this.runScenarios(playableScenarios(this.context.plan), true)])
    );
  }

  async runScenarios(scenarios: readonly PlayableScenario[], endsPlan: boolean): Promise<void> {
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

  /** Waits for all the work. A failure stops the run at once, and is rethrown when the rest has ended. */
  async awaitAll(work: readonly Promise<void>[]): Promise<void> {
    for (const each of work) each.catch((error: unknown) => this.context.fail(error));
    const ended = await Promise.allSettled(work);
    const failed = ended.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  /**
   * Injects one fault as soon as its target exists, and resolves when it is healed. Aborting the signal heals it
   * immediately. Rejects with a `LabError` if the fault could not be injected or healed.
   */
  async inject(step: Step, signal: AbortSignal, options: InjectOptions = {}): Promise<void> {
    if (signal.aborted) return;
    if (step.fault.kind === 'quiet') {
      await this.quiet(step, signal);
      return;
    }
    const random = this.injector.randomOf(step);
    const resolution = await this.#resolve(step, random, signal, options);
    await this.injector.carryOut(step, resolution, random, signal);
  }

  async #resolve(
    step: Step,
    random: Random,
    signal: AbortSignal,
    { hasWorkload = true, leftMs = this.context.plan.durationMs }: InjectOptions,
  ): Promise<Resolution> {
    const { clock, recorder } = this.context;
    const beganNs = clock.nowNs();
    const waitedMs = () => (clock.nowNs() - beganNs) / 1e6;
    const withinMs = impairsNodes(step.fault)
      ? targetWithinMs
      : Math.max(targetWithinMs, Math.min(leaderWithinMs, leftMs));
    for (;;) {
      const resolution = this.injector.targetOf(step.id, step.fault, random);
      const resolved = resolution.kind === 'resolved';
      const isReady = resolved && (!hasWorkload || recorder.openOperations > 0 || waitedMs() >= openWithinMs);
      const isHopeless = resolution.kind === 'skipped' && resolution.isFinal === true;
      if (isReady || isHopeless || waitedMs() >= withinMs || signal.aborted) return resolution;
      await this.context.sleep(resolved ? openEveryMs : pollIntervalMs, signal);
    }
  }
}
