/**
 * Lets a test or a user send operations, and inject and heal faults, while a run is in progress. The faults are recorded as the
 * run's plan, so that the run can be replayed.
 */
import { forkSeed, seededRandom, type RegisterRequest, type Workload } from '@raft-lab/workloads';
import type { NodeId } from '../formats/history/history.ts';
import { parsePlanned } from '../formats/plan/scenario/plan-scenarios.ts';
import { quoteLine } from '../formats/plan/scenario/planned-scenario.ts';
import { whyIncompatible } from '../scenario/fits-cluster.ts';
import {
  affectsDisks,
  faultSchema,
  faultTraits,
  type Fault,
  type Plan,
  type Step,
} from '../formats/plan/plan.ts';
import { contradictions, stepNeeds } from '../formats/plan/read-plan.ts';
import { describeSkip } from '../support/check-outcome.ts';
import { LabError, usage } from '../support/lab-error.ts';
import type { ClientOutcome } from './client/outcome.ts';
import type { Clients } from './clients.ts';
import { isDoneBefore } from './is-done-before.ts';
import type { NemesisRunner } from './nemesis-runner.ts';
import { viewOf } from './nemesis-view.ts';
import { resolveTarget } from './nemesis/targets.ts';
import type { RunDriver } from './phases/inputs.ts';
import { PreconditionError } from './precondition-error.ts';
import { noRoles } from './rounds/waits.ts';
import type { RunContext } from './run-context.ts';
import { RunOver } from './run-over.ts';

/**
 * The nominal duration of a manually injected fault: one day, the maximum for a plan step. In practice, the
 * fault lasts until the user heals it.
 */
const forMsMax = 86_400_000;

interface ManualStep {
  readonly id: string;
  readonly fault: Fault;
  readonly nodes: readonly NodeId[];
  readonly beganNs: number;
  endedNs: number | undefined;
  readonly lift: () => Promise<void>;
}

interface Actors {
  readonly nemesis: NemesisRunner;
  readonly clients: Clients;
}

/** A fault that has been injected and not yet healed. */
export type ActiveFault = Pick<ManualStep, 'id' | 'fault' | 'nodes' | 'lift'>;

export class ManualDriver implements RunDriver {
  readonly #plan: Plan;
  readonly #started = Promise.withResolvers<RunContext>();
  readonly #wanted = Promise.withResolvers<undefined>();
  readonly #working = Promise.withResolvers<undefined>();
  readonly #finished = Promise.withResolvers<undefined>();
  readonly #driven: ManualStep[] = [];
  /**
   * Every fault injection that was started, including injections that are still waiting for a target node.
   */
  readonly #steps: {
    readonly fault: Fault;
    readonly ending: AbortController;
    readonly over: Promise<void>;
  }[] = [];
  #actors: Actors | undefined;
  #hasWorkload = false;
  #chosen: Plan['workload'];
  /** The reason why the run accepts no more manual actions. Undefined while it still accepts them. */
  #ended: string | undefined;
  #injections = 0;
  #phaseNs: { readonly from: number; to?: number } | undefined;

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#chosen = plan.workload;
  }

  /** Resolves when every node is up. */
  get started(): Promise<RunContext> {
    return this.#started.promise;
  }

  async begin(nemesis: NemesisRunner, clients: Clients): Promise<Plan['workload']> {
    const { context } = nemesis;
    this.#actors = { nemesis, clients };
    this.#started.resolve(context);
    await isDoneBefore(context.signal, this.#wanted.promise);
    return this.#chosen;
  }

  async drive(): Promise<void> {
    const { clock, signal } = this.#requireActors().nemesis.context;
    const phase = (this.#phaseNs ??= { from: clock.nowNs() });
    this.#hasWorkload = true;
    this.#working.resolve(undefined);
    await isDoneBefore(signal, this.#finished.promise);
    await this.liftAll(() => true);
    for (const { ending } of this.#steps) ending.abort();
    await Promise.all(this.#steps.map(({ over }) => over));
    phase.to = clock.nowNs();
  }

  /** Starts the workload. Resolves when the clients are running. */
  async work(workload: Plan['workload'], custom?: Workload): Promise<void> {
    if (custom !== undefined) this.#requireActors().clients.workload.custom = custom;
    this.#chosen = workload;
    this.#wanted.resolve(undefined);
    await this.#working.promise;
  }

  /** Ends the workload. Called when the user ends it, and also when the run ends for any other reason. */
  finish(): void {
    this.#ended ??= 'its workload has ended';
    this.#finished.resolve(undefined);
  }

  /** @throws RunOver if the run accepts no more actions */
  get context(): RunContext {
    this.requireActive();
    return this.#requireActors().nemesis.context;
  }

  /** @throws RunOver if the run accepts no more actions */
  requireActive(): void {
    const { signal } = this.#requireActors().nemesis.context;
    if (signal.aborted) throw new RunOver(signal.reason);
    if (this.#ended !== undefined) throw new RunOver(this.#ended);
  }

  #requireActors(): Actors {
    if (this.#actors === undefined)
      throw new Error('the manual driver cannot be used before its cluster is up');
    return this.#actors;
  }

  /** Sends one operation to `node`, and records it. The first such operation starts the fault phase. */
  perform(
    request: RegisterRequest,
    node: NodeId,
    timeoutMs = this.#plan.requestTimeoutMs,
  ): Promise<ClientOutcome> {
    const { clock, recorder } = this.context;
    this.#phaseNs ??= { from: clock.nowNs() };
    recorder.enter('faults');
    return this.#requireActors().clients.performScripted(request, node, timeoutMs);
  }

  /**
   * Injects a fault, and resolves when the fault is active.
   * @throws LabError `usage` if the fault is invalid
   * @throws LabError `environment` if the cluster does not support the fault
   * @throws PreconditionError if no node matches the fault's target
   */
  async injectFault(wanted: Fault): Promise<ActiveFault> {
    const { clock, recorder, signal } = this.context;
    this.#injections += 1;
    const step: Step = {
      id: `h${this.#injections}`,
      afterMs: 0,
      fault: parsed(wanted),
      forMs: longestMs(wanted),
    };
    this.#validate(step);
    const ending = new AbortController();
    const injected = Promise.withResolvers<readonly NodeId[]>();
    recorder.onEvent((event) => {
      if (event.process !== 'nemesis' || event.value.step !== step.id) return;
      const { stage, nodes, reason = '' } = event.value;
      if (stage === 'in-force') injected.resolve(nodes);
      if (stage === 'skipped')
        injected.reject(
          new PreconditionError(`${step.fault.kind} of ${step.fault.target} was not injected: ${reason}.`),
        );
    });
    const beganNs = clock.nowNs();
    const over = this.#requireActors().nemesis.inject(step, AbortSignal.any([signal, ending.signal]), {
      hasWorkload: this.#hasWorkload,
    });
    this.#steps.push({ fault: step.fault, ending, over });
    // If the plan step finishes before its fault became active, the whole run must have ended. Once the fault
    // is active, `injected` has already resolved, and rejecting it has no effect.
    over.then(
      () => injected.reject(new RunOver(signal.reason)),
      (error: unknown) => injected.reject(error),
    );
    const nodes = await injected.promise;
    const driven: ManualStep = {
      id: step.id,
      fault: step.fault,
      nodes,
      beganNs,
      endedNs: undefined,
      async lift() {
        ending.abort();
        await over;
        driven.endedNs ??= clock.nowNs();
      },
    };
    this.#driven.push(driven);
    return driven;
  }

  /**
   * Runs the lines of a scenario, and heals its faults. Without roles in the status, it takes the likely leader.
   * @throws PreconditionError if it does not reach its state
   */
  async play(name: string, text: string): Promise<void> {
    const { clock, recorder, plan } = this.context;
    this.#injections += 1;
    const scenario = parsePlanned({ name, text, idPrefix: `h${this.#injections}.` }, plan);
    this.#phaseNs ??= { from: clock.nowNs() };
    recorder.enter('faults');
    const { stage, line, reason } = await this.#requireActors().nemesis.rounds.play(scenario);
    this.requireActive();
    if (stage !== 'reached' && reason !== noRoles.reason)
      throw new PreconditionError(`${line === undefined ? name : quoteLine(scenario, line)}: ${reason}.`);
  }

  /** Returns the running nodes that a target selects now. */
  nodesOf(target: string): readonly NodeId[] {
    const random = seededRandom(forkSeed(this.#plan.seed, `step-h${this.#injections + 1}`));
    const nodes = resolveTarget(target, viewOf(this.context, new Map()), random);
    return 'reason' in nodes ? [] : nodes;
  }

  /** The active faults, in the order in which they were injected. */
  get activeFaults(): readonly ActiveFault[] {
    return this.#driven.filter(({ endedNs }) => endedNs === undefined);
  }

  async liftAll(which: (fault: ActiveFault) => boolean): Promise<void> {
    await Promise.all(this.activeFaults.filter(which).map(({ lift }) => lift()));
  }

  /**
   * Returns a plan that schedules the faults injected so far. Running that plan repeats the faults without
   * the test that injected them.
   */
  executedPlan(): Plan {
    const workload = this.#chosen;
    const { from, to } = this.#phaseNs ?? { from: 0 };
    const durationMs = Math.max(1, Math.ceil(((to ?? from) - from) / 1e6));
    const schedule = this.#driven
      .map(({ id, fault, beganNs, endedNs }): Step => {
        const afterMs = Math.max(0, Math.floor((beganNs - from) / 1e6));
        const untilMs = Math.min(durationMs, Math.floor(((endedNs ?? to ?? from) - from) / 1e6));
        return { id, afterMs, fault, forMs: Math.min(untilMs - afterMs, longestMs(fault)) };
      })
      // Omit faults that ended before the workload started.
      .filter(({ forMs }) => forMs > 0)
      .toSorted((a, b) => a.afterMs - b.afterMs);
    return { ...this.#plan, workload, durationMs, schedule, coverage: stepNeeds(schedule) };
  }

  #validate(step: Step): void {
    const [problem] = contradictions({ ...this.#plan, durationMs: forMsMax, schedule: [step] });
    if (problem !== undefined) throw usage(problem.message);
    const conflict = whyIncompatible([...this.#steps, step].map(({ fault }) => fault.kind));
    if (conflict !== undefined) throw usage(conflict);
    const { diskFaultsSkipped } = this.context.cluster;
    if (diskFaultsSkipped !== undefined && affectsDisks(step.fault))
      throw new LabError('environment', `${step.fault.kind} was skipped: ${describeSkip(diskFaultsSkipped)}`);
  }
}

function longestMs({ kind }: Fault): number {
  return faultTraits[kind].forMsMax ?? forMsMax;
}

function parsed(fault: Fault): Fault {
  const read = faultSchema.safeParse(fault);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  throw usage(
    `${fault.kind}: ${issue?.path.join('.') ?? ''} ${issue?.message ?? ''} (docs/reference/plan.md)`,
  );
}
