import { registerOperations, type KeyRequest } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { RunContext } from '../run-context.ts';
import type { ActiveWorkload } from '../workload/active-workload.ts';
import { isUnsupported } from './outcome.ts';
import {
  registerClient,
  type OperationResult,
  type RegisterClient,
  type RetryPolicy,
} from './register-client.ts';

/**
 * The request timeout of clients that give up early. These clients do not wait long for an isolated leader.
 * They therefore reach the next leader early in its term, when bugs are most likely to show.
 */
const impatientMs = 500;
/** The clients of a slow store wait for at least this multiple of its median latency. */
const slowStoreLatencies = 3;

/** Sends the operations of all clients, assigns their process numbers, and records them in the history. */
export class OperationSender {
  /** The plan's workload, or the one that a user's test has started since. */
  settings: Plan['workload'];
  /** False once the store has refused a compare-and-set as unsupported. */
  hasCompareAndSet = true;
  readonly #context: RunContext;
  readonly #workload: ActiveWorkload;
  readonly #client: RegisterClient;
  #processes = 0;

  constructor(context: RunContext, workload: ActiveWorkload) {
    this.settings = context.plan.workload;
    this.#context = context;
    this.#workload = workload;
    this.#client = registerClient({
      endpoint: (node) => context.cluster.endpoint(node, 'clients'),
      guard: context.requests?.track,
      timeNs: () => context.recorder.timeNs(),
    });
  }

  get isStoreSlow(): boolean {
    const { guarantees, observer } = this.#context;
    return !guarantees.keepsTimeLimits && observer.writes.isSlow;
  }

  timeoutMs(isPatient: boolean): number {
    const { plan, observer } = this.#context;
    if (this.isStoreSlow)
      return Math.max(plan.requestTimeoutMs, Math.ceil(slowStoreLatencies * observer.writes.medianMs));
    return isPatient ? plan.requestTimeoutMs : Math.min(impatientMs, plan.requestTimeoutMs);
  }

  /** Returns the policy of an operation that is sent once, and only to `first`. */
  once(first: NodeId, minTimeoutMs = 0): RetryPolicy {
    const timeoutMs = Math.max(minTimeoutMs, this.timeoutMs(!this.#context.signal.aborted));
    return { first, next: () => undefined, idempotencyKey: undefined, timeoutMs };
  }

  async perform(
    process: number,
    wanted: KeyRequest,
    policy: RetryPolicy,
    origin?: { readonly scripted: true },
  ): Promise<OperationResult> {
    const { key } = wanted;
    const request: KeyRequest = this.settings.readOnly === true ? { f: 'read', key } : wanted;
    const { recorder } = this.#context;
    const invoked = registerOperations.invocation(request);
    recorder.record({ process, type: 'invoke', ...invoked, key, node: policy.first, ...origin });
    const performed = await this.send(request, policy);
    const { outcome, node, attempts } = performed;
    const about = { process, key, node, ...(attempts.length > 1 ? { attempts: [...attempts] } : {}) };
    if (outcome.type === 'info' && outcome.broken !== undefined) {
      const value = { request: `${request.f} ${key}`, ...outcome.broken };
      recorder.observe({ f: 'bad-answer', node, value });
    }
    if (outcome.type === 'ok') recorder.record({ ...about, type: 'ok', ...outcome.answer });
    else recorder.record({ ...about, type: outcome.type, ...invoked, error: outcome.error });
    this.#workload.completed(request, outcome);
    return performed;
  }

  /** Sends a request, and learns from its outcome what is not guaranteed: speed, leader and compare-and-set. */
  send(request: KeyRequest, policy: RetryPolicy): Promise<OperationResult> {
    const { guarantees, observer, recorder } = this.#context;
    if (guarantees.keepsTimeLimits && guarantees.reportsExactStatus && guarantees.hasFullRegisters)
      return this.#client.perform(request, policy);
    const sentNs = recorder.timeNs();
    return this.#client.perform(request, policy).then((performed) => {
      const { node, outcome } = performed;
      if (request.f === 'write' || request.f === 'append')
        observer.writes.see(node, outcome.type === 'ok', sentNs, recorder.timeNs());
      if (registerOperations.comparesWithValue(request) && isUnsupported(outcome))
        this.hasCompareAndSet = false;
      return performed;
    });
  }

  /** Sends a request whose outcome says nothing about the store's usual speed. */
  sendFiller(request: KeyRequest, node: NodeId): Promise<OperationResult> {
    return this.#client.perform(request, this.once(node));
  }

  newProcess(): number {
    return this.#processes++;
  }
}
