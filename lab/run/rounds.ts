/** Runs the rounds of a plan (docs/plan.md). `NemesisRunner` injects their faults. */
import { possibleVoters } from '../formats/history/configurations.ts';
import type { HistoryEvent, NodeId } from '../formats/history/history.ts';
import { isClientEvent } from '../formats/history/operations.ts';
import {
  durationMsMax,
  faultTraits,
  restartsNodes,
  roundTimeoutFactor,
  type RoundWait,
  type Step,
} from '../formats/plan/plan.ts';
import { fallbackId } from './nemesis/disks.ts';
import type { ClientControl, View } from './nemesis/nemesis.ts';
import type { RunContext } from './run-context.ts';
import { nodeWaitMsMax } from './step-clock.ts';
import type { Trigger, Triggers } from './triggers.ts';

type Inject = (step: Step, trigger: Trigger, signal: AbortSignal) => Promise<void>;

interface RoundFault {
  readonly step: Step;
  readonly healing: AbortController;
  readonly injected: PromiseWithResolvers<undefined>;
  over: Promise<void>;
  state: 'begun' | 'in-force' | 'over';
  nodes: readonly NodeId[];
}

export class Rounds {
  readonly #context: RunContext;
  readonly #clients: ClientControl;
  readonly #triggers: Triggers;
  readonly #inject: Inject;
  /** The faults of the current round. */
  #faults: RoundFault[] = [];
  #event: Trigger['event'];
  /** The values of the writes that the latest wait sent start with `prefix`. */
  #probe: { readonly prefix: string; readonly acceptedBy: Set<NodeId> } | undefined;
  #probes = 0;
  /** Whether there has been no fault since the wait that ended the previous round. */
  #isRecovered = false;
  /** How much longer the rounds may wait for writes in all, so that a very slow store cannot prolong the run for ever. */
  #writeBudgetMs: number;

  constructor(context: RunContext, clients: ClientControl, triggers: Triggers, inject: Inject) {
    this.#context = context;
    this.#clients = clients;
    this.#triggers = triggers;
    this.#inject = inject;
    this.#writeBudgetMs = context.plan.durationMs;
    context.recorder.onEvent((event) => this.#see(event));
  }

  /** Resolves when all faults of the round are healed, and the cluster has had time to recover. */
  async run(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    await this.#triggers.listen();
    if (!this.#isRecovered) await this.#untilRecovered(signal);
    await this.#runSteps(steps, signal);
    for (const { healing } of this.#faults) healing.abort('healed');
    await Promise.all(this.#faults.map(({ over }) => over));
    this.#faults = [];
    this.#event = undefined;
    await this.#untilRecovered(signal);
    this.#isRecovered = true;
  }

  async #runSteps(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    for (const step of steps) {
      if (signal.aborted) return;
      const fault = this.#begin(step, signal);
      // A request may not succeed until a later action has healed something.
      if (faultTraits[step.fault.kind].affects !== 'requests') await fault.injected.promise;
      for (const action of step.next ?? []) {
        if ('ms' in action) await this.#wait(action.until, action.ms, fault, signal);
        else if (!(await this.#end(action.ends, signal))) return;
      }
    }
  }

  #begin(step: Step, signal: AbortSignal): RoundFault {
    const { ending, forMsMax = durationMsMax } = faultTraits[step.fault.kind];
    const trigger = { event: this.#event, view: this.#viewFor(step) };
    const fault: RoundFault = {
      step,
      healing: new AbortController(),
      injected: Promise.withResolvers(),
      over: Promise.resolve(),
      state: 'begun',
      nodes: [],
    };
    this.#faults.push(fault);
    const forMs = ending === 'instant' ? 1 : forMsMax;
    fault.over = this.#inject({ ...step, forMs }, trigger, AbortSignal.any([signal, fault.healing.signal]))
      .catch((error: unknown) => this.#context.fail(error))
      .finally(() => {
        fault.state = 'over';
        fault.injected.resolve(undefined);
      });
    return fault;
  }

  #viewFor(step: Step): Trigger['view'] {
    const { observer, configurations } = this.#context;
    const view = { event: this.#event ?? this.#triggers.defaultEnds(step), leader: observer.leader };
    if (!picksFollowers(step)) return view;
    const picked = this.#faults.flatMap((fault) => (picksFollowers(fault.step) ? fault.nodes : []));
    const voters: View['voters'] = possibleVoters(configurations.possible).filter(
      (node) => !picked.includes(node),
    );
    return { ...view, voters };
  }

  /** Returns false if a node is slow to restart. It may need its peers for that, so the round must end. */
  async #end(ids: readonly string[], signal: AbortSignal): Promise<boolean> {
    const faults = this.#faults.filter(({ step }) => ids.includes(step.id));
    const isOver = (): boolean => faults.every(({ state }) => state === 'over');
    for (const { healing } of faults) healing.abort('healed');
    if (faults.some(({ step }) => restartsNodes(step.fault)))
      await this.#context.until(isOver, nodeWaitMsMax, signal);
    else await Promise.all(faults.map(({ over }) => over));
    return isOver();
  }

  async #wait(
    what: RoundWait | undefined,
    ms: number,
    fault: RoundFault,
    signal: AbortSignal,
  ): Promise<void> {
    const context = this.#context;
    const until = (holds: () => boolean): Promise<void> =>
      context.until(holds, roundTimeoutFactor * ms, signal);
    const { kind } = fault.step.fault;
    this.#event = undefined;
    switch (what) {
      case undefined:
        return context.sleep(ms, signal);
      case 'write':
        return this.#untilWritten(ms, signal);
      case 'leader':
        return until(() => context.observer.leader !== null);
      case 'no-leader':
        return until(() => context.observer.leader === null);
      case 'done':
        if (kind === 'burst') return context.sleep(ms, signal);
        return until(() => fault.state === 'over' || (fault.state === 'in-force' && kind !== 'fall-behind'));
      default:
        if (!this.#triggers.seesMessages) return context.sleep(ms, signal);
        this.#event = await this.#triggers.next([what], undefined, roundTimeoutFactor * ms, signal);
    }
  }

  async #untilRecovered(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { observer, configurations, plan } = context;
    const [, timeoutMs] = plan.electionMs;
    await this.#untilWritten(timeoutMs, signal);
    const hasLeader = (node: NodeId): boolean => observer.status(node)?.leader === observer.leader;
    await context.until(() => possibleVoters(configurations.possible).every(hasLeader), timeoutMs, signal);
  }

  /** Writes until the leader accepts. A store's elections may take far longer than the plan assumes. */
  async #untilWritten(usualMs: number, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { clock, observer, keeper, plan, recoveryLimitMs } = context;
    this.#probes += 1;
    const probe = { prefix: `round-${this.#probes}-`, acceptedBy: new Set<NodeId>() };
    this.#probe = probe;
    const isWritten = (): boolean =>
      observer.hasSeen.leader ? probe.acceptedBy.has(observer.leader ?? '') : probe.acceptedBy.size > 0;
    const limitMs = Math.max(usualMs, Math.min(recoveryLimitMs, this.#writeBudgetMs));
    const beganNs = clock.nowNs();
    const waitedMs = (): number => (clock.nowNs() - beganNs) / 1e6;
    for (let n = 0; !isWritten() && waitedMs() < limitMs && !signal.aborted; n += 1) {
      const { leader } = observer;
      for (const node of keeper.running.filter((each) => each === leader || !observer.hasSeen.leader))
        this.#clients.sendBurst(node, 'write', 1, `${probe.prefix}${n}`);
      await context.until(() => isWritten() || observer.leader !== leader, plan.electionMs[1], signal);
    }
    this.#writeBudgetMs -= waitedMs();
    this.#probe = undefined;
  }

  #see(event: HistoryEvent): void {
    if (event.process === 'nemesis') {
      this.#isRecovered = false;
      const { step: id, stage, nodes } = event.value;
      const fault = this.#faults.find(({ step }) => id === step.id || id === fallbackId(step.id));
      if (fault === undefined) return;
      fault.nodes = nodes;
      if (stage !== 'in-force') return;
      fault.state = 'in-force';
      fault.injected.resolve(undefined);
    } else if (
      this.#probe !== undefined &&
      isClientEvent(event) &&
      event.type === 'ok' &&
      event.f === 'write'
    ) {
      if (event.value.startsWith(this.#probe.prefix)) this.#probe.acceptedBy.add(event.node);
    }
  }
}

function picksFollowers({ fault }: Step): boolean {
  return fault.target.startsWith('followers:');
}
