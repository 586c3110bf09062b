import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { isTriggered, restartsNodes, type Fault, type Step } from '../../formats/plan/plan.ts';
import type { NemesisRunner } from '../nemesis-runner.ts';
import type { NemesisView } from '../nemesis/nemesis.ts';
import type { RunContext } from '../run-context.ts';
import type { Triggers } from '../triggers.ts';

interface TriggeredFault {
  readonly fault: Fault;
  readonly healing: AbortController;
  readonly over: Promise<void>;
}

/** Must exceed the usual start of a process. After it, the next steps go on without the node. */
const restartWaitMsMax = 3_000;

/** Decides when the steps with `on` begin, and at which nodes. */
export class TriggeredSteps {
  readonly #nemesis: NemesisRunner;
  readonly #context: RunContext;
  readonly #active = new Set<TriggeredFault>();

  constructor(nemesis: NemesisRunner) {
    this.#nemesis = nemesis;
    this.#context = nemesis.context;
  }

  /** Runs the plan's triggered steps, each after the previous one has begun. Resolves when all are healed. */
  async run(signal: AbortSignal): Promise<void> {
    const { plan, clock, guarantees, isSimulated } = this.#context;
    const { injector, triggers } = this.#nemesis;
    const steps = plan.schedule.filter(isTriggered);
    const endNs = clock.nowNs() + plan.durationMs * 1e6;
    await triggers.listen();
    let ends: NemesisView['event'];
    for (const step of steps) {
      const { events = [], withinMs, heals } = step.on;
      const isQuiet = step.fault.kind === 'quiet';
      if (clock.nowNs() >= endNs && !(isQuiet && step === steps.at(-1))) continue;
      const event = await triggers.next(events, undefined, withinMs, signal);
      if (signal.aborted) break;
      // A quiet phase must know the voters, and a store may refuse overlapping changes. Reverting a change can
      // need every link.
      const needsVoters = isQuiet || (step.fault.kind === 'membership' && !guarantees.completesAdminRequests);
      if (needsVoters && [...this.#active].some(({ fault }) => fault.kind === 'membership'))
        await this.#heal();
      if (isQuiet) {
        // A store's node may need its peers to start, so it must be up before the phase cuts it off.
        if (!guarantees.startsAlone && [...this.#active].some(({ fault }) => restartsNodes(fault)))
          await this.#heal();
        if (await this.#nemesis.quiet(step, signal, () => this.#heal())) continue;
        break;
      }
      if (heals === true) void this.#heal((fault) => fault.kind !== 'message');
      ends = event ?? (events.length === 0 ? ends : undefined) ?? defaultEnds(this.#context, triggers, step);
      const trigger = { event, view: { event: ends, leader: triggers.leader } };
      const healing = new AbortController();
      const over = injector
        .injectNow(step, trigger, AbortSignal.any([signal, healing.signal]))
        .catch((error: unknown) => this.#context.fail(error))
        .finally(() => this.#active.delete(active));
      const active: TriggeredFault = { fault: step.fault, healing, over };
      this.#active.add(active);
      // A process starts so slowly that the next steps would find no target.
      if (!isSimulated && restartsNodes(step.fault) && step.forMs < plan.heartbeatMs)
        await this.#context.until(() => !this.#active.has(active), restartWaitMsMax, signal);
    }
    await Promise.all([...this.#active].map(({ over }) => over));
  }

  /** Ends the selected steps now, and resolves when their faults are healed. */
  async #heal(selects: (fault: Fault) => boolean = () => true): Promise<void> {
    const steps = [...this.#active].filter(({ fault }) => selects(fault));
    for (const { healing } of steps) healing.abort('healed');
    await Promise.all(steps.map(({ over }) => over));
  }
}

/** Without an event, the leader and a random peer take the places of its nodes. */
export function defaultEnds(
  { controller, plan }: RunContext,
  { leader }: Triggers,
  { id }: Step,
): NemesisView['event'] {
  const order = seededRandom(forkSeed(plan.seed, `ends-${id}`)).sample(controller.started, plan.nodes.length);
  const node = leader ?? order[0];
  const peer = order.find((other) => other !== node);
  return node === undefined ? undefined : { node, peer: peer ?? node };
}
