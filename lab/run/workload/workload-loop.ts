import {
  registerOperations,
  forkSeed,
  registerKeys,
  seededRandom,
  type ClientRole,
  type Random,
  type RegisterRequest,
  type Route,
} from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import type { OperationSender } from '../client/operation-sender.ts';
import type { OperationResult, RetryPolicy } from '../client/register-client.ts';
import type { RunContext } from '../run-context.ts';
import type { LastingWrites } from './lasting-writes.ts';

/** How long a client waits before trying again if no suitable node is running. */
export const noNodeMs = 50;
/**
 * How long a client pauses after a lost response. Without the pause, a link that closes every connection
 * would flood the history with writes of unknown outcome.
 */
const afterLossMs = 200;
/**
 * The fraction of operations that are allowed to retry. The remaining operations model clients that give up
 * after one attempt.
 */
const retryShare = 0.6;
/**
 * The probability that a sticky client (`isLoyal`) sends its next request to the same node after a lost
 * response.
 */
const loyaltyAfterLoss = 2 / 3;

/**
 * While a store with an adapter is slow, only this many clients follow the leader. More would fill its queue until
 * every request times out.
 */
const slowStoreClients = 2;

/** The clients that send the workload's requests at a steady rate, each to the node that its role chooses. */
export class WorkloadLoop {
  readonly #context: RunContext;
  readonly #sender: OperationSender;
  readonly #lasting: LastingWrites;
  /**
   * Nodes that the workload must not send requests to. If several plan steps exclude the same node at once,
   * the node is listed once per plan step.
   */
  readonly #avoided: NodeId[] = [];

  constructor(context: RunContext, sender: OperationSender, lasting: LastingWrites) {
    this.#context = context;
    this.#sender = sender;
    this.#lasting = lasting;
  }

  avoid(node: NodeId): void {
    this.#avoided.push(node);
  }

  stopAvoiding(node: NodeId): void {
    this.#avoided.splice(this.#avoided.indexOf(node), 1);
  }

  /** Runs one client until the signal aborts. */
  async workAs(
    role: ClientRole,
    client: number,
    next: () => RegisterRequest,
    signal: AbortSignal,
  ): Promise<void> {
    const { rate, concurrency } = this.#sender.settings;
    const { clock, plan, progress } = this.#context;
    const everyNs = (concurrency / rate) * 1e9;
    const idleNs = Math.max(noNodeMs * 1e6, this.#context.pool === undefined ? 0 : everyNs);
    const { route } = role;
    const random = seededRandom(forkSeed(plan.seed, `route-${client}`));
    // The clients' first requests are spread evenly over one request interval. A delayed client does not send
    // extra requests to catch up, so `rate` is an upper bound.
    let dueNs = clock.nowNs() + (everyNs * client) / concurrency;
    let process = this.#sender.newProcess();
    let lastNode: NodeId | undefined;
    let hasFailed = false;
    const registers = registerKeys(this.#sender.settings.keys);
    const isDispensable = route.kind === 'leader' && client < concurrency - slowStoreClients;
    for (let n = 1; ; n += 1) {
      await this.#context.sleep(Math.max(0, (dueNs - clock.nowNs()) / 1e6), signal);
      if (signal.aborted) return;
      const node = this.#isThere(lastNode) ? lastNode : this.#nodeFor(route, random);
      if (
        node === undefined ||
        progress.current !== undefined ||
        (isDispensable && this.#sender.isStoreSlow)
      ) {
        dueNs = clock.nowNs() + idleNs;
        continue;
      }
      dueNs = Math.max(dueNs + everyNs, clock.nowNs());
      const wanted =
        this.#sender.hasCompareAndSet || this.#sender.settings.name === 'custom'
          ? next()
          : registerOperations.withoutCompareAndSet(next(), hasFailed, random);
      const request = registers.includes(wanted.key) ? this.#lasting.vary(wanted) : wanted;
      const performed = await this.#sender.perform(
        process,
        request,
        this.#policy(node, role, process, n, random),
      );
      hasFailed = performed.outcome.type !== 'ok';
      if (route.kind === 'leader' && route.isLoyal)
        lastNode = staysWith(performed.outcome.type, random) ? performed.node : undefined;
      if (performed.outcome.type !== 'info') continue;
      process = this.#sender.newProcess();
      dueNs = Math.max(dueNs, clock.nowNs() + afterLossMs * 1e6);
    }
  }

  #policy(
    first: NodeId,
    { route, isPatient }: ClientRole,
    process: number,
    n: number,
    random: Random,
  ): RetryPolicy {
    const { observer, controller } = this.#context;
    const hasIdempotency = (): boolean => observer.everyNodeLists('idempotency');
    const retries = random.chance(retryShare);
    // A session hides a command that the node itself appends twice.
    const omitsKey = this.#sender.settings.keylessWrites === true && !retries;
    const keyed = this.#sender.settings.retries !== false && !omitsKey && hasIdempotency();
    return {
      first,
      timeoutMs: this.#sender.timeoutMs(isPatient),
      idempotencyKey: keyed ? `p${process}/${n}` : undefined,
      next: (previous, leader) => {
        // A node that was started since the first attempt may not support idempotency keys.
        if (!retries || !hasIdempotency()) return undefined;
        if (route.kind === 'pinned') return controller.state(previous) === 'up' ? previous : undefined;
        return this.#isThere(leader) ? leader : this.#nodeFor(route, random);
      },
    };
  }

  /** Returns the node for a client's next request, or undefined if no suitable node is available. */
  #nodeFor(route: Route, random: Random): NodeId | undefined {
    const { controller, observer } = this.#context;
    const available = controller.nodes.filter((node) => this.#isThere(node));
    if (route.kind === 'pinned') return available.find((node) => node === route.node);
    const { leader } = observer;
    if (this.#isThere(leader)) return leader;
    return available.length === 0 ? undefined : random.pick(available);
  }

  #isThere(node: NodeId | null | undefined): node is NodeId {
    const { controller } = this.#context;
    if (node === null || node === undefined || this.#avoided.includes(node)) return false;
    return controller.nodes.includes(node) && controller.isThere(node);
  }
}

/**
 * Returns whether a sticky client (`isLoyal`) sends its next request to the same node. Such a client always
 * stays after a success, and sometimes stays after a lost response.
 */
function staysWith(outcome: OperationResult['outcome']['type'], random: Random): boolean {
  return outcome === 'ok' || (outcome === 'info' && random.chance(loyaltyAfterLoss));
}
