import {
  registerOperations,
  clientRoles,
  forkSeed,
  registerKeys,
  seededRandom,
  type KeyRequest,
  type ClientRole,
  type Random,
  type RegisterRequest,
  type Route,
} from '@raft-lab/workloads';
import { isUnsupported, type ClientOutcome } from './client/outcome.ts';
import {
  registerClient,
  type RetryPolicy,
  type OperationResult,
  type RegisterClient,
} from './client/register-client.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { ClientControl } from './nemesis/nemesis.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { RunContext } from './run-context.ts';
import { ActiveWorkload } from './workload/active-workload.ts';
import { LastingWrites } from './workload/lasting-writes.ts';
import { progressKey } from '../check/progress/rule.ts';

/** How long a client waits before trying again if no suitable node is running. */
const noNodeMs = 50;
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
 * The request timeout of clients that give up early. These clients do not wait long for an isolated leader.
 * They therefore reach the next leader early in its term, when bugs are most likely to show.
 */
const impatientMs = 500;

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
/** The clients of a slow store wait for at least this multiple of its median latency. */
const slowStoreLatencies = 3;

/** Concurrent writes can share a flush, and a store may need thousands before it compacts its log. */
const fillerClients = 16;

/** Long enough for the node, rather than the client, to decide the outcome of a write. */
const scriptedRoundMs = 5_000;

/** Runs the clients, assigns their process numbers, and records their operations in the history. */
export class Clients implements ClientControl {
  readonly workload: ActiveWorkload;
  readonly lasting: LastingWrites;
  readonly #context: RunContext;
  readonly #client: RegisterClient;
  /** Bursts and scripted operations. The run waits for them when the workload ends. */
  readonly #extraOperations: Promise<unknown>[] = [];
  readonly #scriptedKeys = new Set<string>();
  /** The process numbers that the next scripted operation can reuse. */
  readonly #idleProcesses: number[] = [];
  /**
   * Nodes that the workload must not send requests to. If several plan steps exclude the same node at once,
   * the node is listed once per plan step.
   */
  readonly #avoided: NodeId[] = [];
  #settings: Plan['workload'];
  #processes = 0;
  #isWorking = false;
  #hasCompareAndSet = true;

  constructor(context: RunContext) {
    const { plan, recorder } = context;
    this.#settings = plan.workload;
    this.#context = context;
    this.workload = new ActiveWorkload(context);
    this.lasting = new LastingWrites(context);
    this.#client = registerClient({
      endpoint: (node) => context.endpoint(node, 'clients'),
      timeNs: () => recorder.timeNs(),
    });
  }

  /** The contended registers, and the keys of scripted operations. */
  get keys(): readonly string[] {
    return [...new Set([...registerKeys(this.#settings.keys), ...this.#scriptedKeys])];
  }

  /** The few keys of scenarios come first, because a search for losses has a time limit. */
  get allKeys(): readonly string[] {
    const { lists, onceKeys } = this.lasting;
    return [...new Set([...this.keys, ...lists, ...onceKeys, ...this.workload.finalReads()])];
  }

  /** Runs the workload until the signal is aborted and all pending operations have completed. */
  async work(settings: Plan['workload'], signal: AbortSignal): Promise<void> {
    const roles = clientRoles(settings.concurrency, this.#context.plan.nodes);
    const generator = this.workload.start(settings, roles);
    this.#settings = settings;
    this.#isWorking = true;
    if (settings.readOnly !== true)
      this.#context.progress.sender = {
        write: (node, value) => this.write(node, value, progressKey),
        read: this.read.bind(this),
      };
    await Promise.all(
      roles.map((role, client) => this.#workAs(role, client, () => generator.next(client), signal)),
    );
    await Promise.all(this.#extraOperations);
  }

  /** Sends a write to each node. Its key is never read, so the history omits it. */
  async probe(nodes: readonly NodeId[]): Promise<void> {
    await Promise.all(nodes.map((node) => this.#send(registerOperations.probe, this.#once(node))));
  }

  /** Sends a request that the history omits, so no recorded operation may use its key. */
  async sendUnrecorded(request: RegisterRequest, node: NodeId, timeoutMs?: number): Promise<ClientOutcome> {
    return (await this.#send(request, { ...this.#once(node), ...(timeoutMs !== undefined && { timeoutMs }) }))
      .outcome;
  }

  sendBurst(node: NodeId, f: 'read' | 'write', count: number, name: string): void {
    for (const request of registerOperations.burst(f, count, this.keys, `${name}-${node}`))
      this.#extraOperations.push(this.#perform(this.#newProcess(), request, this.#once(node)));
  }

  async write(node: NodeId, value: string, key = this.keys[0] ?? ''): Promise<void> {
    await this.visitor()({ f: 'write', key, value }, node);
  }

  async read(node: NodeId, key = this.keys[0] ?? ''): Promise<void> {
    await this.visitor()({ f: 'read', key }, node);
  }

  async fillLog(nodes: readonly NodeId[], count: number, mayGoOn: () => boolean): Promise<void> {
    const { progress } = this.#context;
    let left = count;
    const writer = async (_: unknown, at: number): Promise<void> => {
      for (let turn = nodes.indexOf(this.#context.observer.leader ?? ''); left > 0 && mayGoOn();) {
        if (progress.current !== undefined) await progress.current;
        const request = { f: 'write', key: `raft-lab-filler-${at}`, value: `f${left}` } as const;
        const { outcome } = await this.#client.perform(
          request,
          this.#once(nodes.at(turn % nodes.length) ?? ''),
        );
        if (outcome.type === 'ok') left -= 1;
        else {
          turn += 1;
          // Most writers back off for long, so that a slow store can drain its queue.
          await this.#context.sleep(noNodeMs * (at + 1));
        }
      }
    };
    await Promise.all(Array.from({ length: fillerClients }, writer));
  }

  avoid(node: NodeId): void {
    this.#avoided.push(node);
  }

  stopAvoiding(node: NodeId): void {
    this.#avoided.splice(this.#avoided.indexOf(node), 1);
  }

  /**
   * Returns a client for operations outside the workload, such as the reads at the end of a run. The client
   * has its own process number in the history.
   */
  visitor(): (request: RegisterRequest, node: NodeId) => Promise<OperationResult> {
    let process = this.#newProcess();
    return async (request, node) => {
      const performed = await this.#perform(process, request, this.#once(node));
      if (performed.outcome.type === 'info') process = this.#newProcess();
      return performed;
    };
  }

  /**
   * Performs an operation that a user's test chose. It is sent once, and only to `node`. Calls may overlap,
   * because each operation in flight has its own process number.
   */
  performScripted(request: RegisterRequest, node: NodeId, timeoutMs: number): Promise<ClientOutcome> {
    this.#scriptedKeys.add(request.key);
    return this.#performExtra(request, { ...this.#once(node), timeoutMs }, { scripted: true });
  }

  /**
   * Performs an operation of a round, once. Before the workload has started, only a user's test can run a round.
   * @param options.isContended whether a lasting operation may replace the request
   * @param options.minTimeoutMs replaces the usual timeout, if that is shorter
   */
  performChosen(
    wanted: RegisterRequest,
    node: NodeId,
    { isContended = false, minTimeoutMs = 0 } = {},
  ): Promise<ClientOutcome> {
    if (!this.#isWorking) return this.performScripted(wanted, node, scriptedRoundMs);
    const request = isContended ? this.lasting.vary(wanted) : wanted;
    // With `registers`, the final reads must include every key of the history. `lasting` lists its own keys.
    if (request === wanted && (request.f !== 'read' || this.#context.plan.workload.name === 'registers'))
      this.#scriptedKeys.add(request.key);
    return this.#performExtra(request, this.#once(node, minTimeoutMs));
  }

  /** Sends an append, if the store has that operation, and does not wait for it. */
  appendAt(node: NodeId): void {
    const request = this.#isWorking ? this.lasting.nextAppend() : undefined;
    if (request !== undefined)
      this.#performExtra(request, this.#once(node)).catch((error: unknown) => this.#context.fail(error));
  }

  async #performExtra(
    request: KeyRequest,
    policy: RetryPolicy,
    origin?: { readonly scripted: true },
  ): Promise<ClientOutcome> {
    const process = this.#idleProcesses.pop() ?? this.#newProcess();
    const performing = this.#perform(process, request, policy, origin);
    this.#extraOperations.push(performing);
    const { outcome } = await performing;
    if (outcome.type !== 'info') this.#idleProcesses.push(process);
    return outcome;
  }

  #once(first: NodeId, minTimeoutMs = 0): RetryPolicy {
    const timeoutMs = Math.max(minTimeoutMs, this.#timeoutMs(!this.#context.signal.aborted));
    return { first, next: () => undefined, idempotencyKey: undefined, timeoutMs };
  }

  async #workAs(
    role: ClientRole,
    client: number,
    next: () => RegisterRequest,
    signal: AbortSignal,
  ): Promise<void> {
    const { rate, concurrency } = this.#settings;
    const { clock, plan, progress } = this.#context;
    const everyNs = (concurrency / rate) * 1e9;
    const idleNs = Math.max(noNodeMs * 1e6, this.#context.pool === undefined ? 0 : everyNs);
    const { route } = role;
    const random = seededRandom(forkSeed(plan.seed, `route-${client}`));
    // The clients' first requests are spread evenly over one request interval. A delayed client does not send
    // extra requests to catch up, so `rate` is an upper bound.
    let dueNs = clock.nowNs() + (everyNs * client) / concurrency;
    let process = this.#newProcess();
    let lastNode: NodeId | undefined;
    let hasFailed = false;
    const registers = registerKeys(this.#settings.keys);
    const isDispensable = route.kind === 'leader' && client < concurrency - slowStoreClients;
    for (let n = 1; ; n += 1) {
      await this.#context.sleep(Math.max(0, (dueNs - clock.nowNs()) / 1e6), signal);
      if (signal.aborted) return;
      const node = this.#isThere(lastNode) ? lastNode : this.#nodeFor(route, random);
      if (node === undefined || progress.current !== undefined || (isDispensable && this.#isStoreSlow)) {
        dueNs = clock.nowNs() + idleNs;
        continue;
      }
      dueNs = Math.max(dueNs + everyNs, clock.nowNs());
      const wanted =
        this.#hasCompareAndSet || this.#settings.name === 'custom'
          ? next()
          : registerOperations.withoutCompareAndSet(next(), hasFailed, random);
      const request = registers.includes(wanted.key) ? this.lasting.vary(wanted) : wanted;
      const performed = await this.#perform(process, request, this.#policy(node, role, process, n, random));
      hasFailed = performed.outcome.type !== 'ok';
      if (route.kind === 'leader' && route.isLoyal)
        lastNode = staysWith(performed.outcome.type, random) ? performed.node : undefined;
      if (performed.outcome.type !== 'info') continue;
      process = this.#newProcess();
      dueNs = Math.max(dueNs, clock.nowNs() + afterLossMs * 1e6);
    }
  }

  get #isStoreSlow(): boolean {
    const { guarantees, observer } = this.#context;
    return !guarantees.keepsTimeLimits && observer.writes.isSlow;
  }

  #timeoutMs(isPatient: boolean): number {
    const { plan, observer } = this.#context;
    if (this.#isStoreSlow)
      return Math.max(plan.requestTimeoutMs, Math.ceil(slowStoreLatencies * observer.writes.medianMs));
    return isPatient ? plan.requestTimeoutMs : Math.min(impatientMs, plan.requestTimeoutMs);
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
    const omitsKey = this.#settings.keylessWrites === true && !retries;
    const keyed = this.#settings.retries !== false && !omitsKey && hasIdempotency();
    return {
      first,
      timeoutMs: this.#timeoutMs(isPatient),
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

  async #perform(
    process: number,
    wanted: KeyRequest,
    policy: RetryPolicy,
    origin?: { readonly scripted: true },
  ): Promise<OperationResult> {
    const { key } = wanted;
    const request: KeyRequest = this.#settings.readOnly === true ? { f: 'read', key } : wanted;
    const { recorder } = this.#context;
    const invoked = registerOperations.invocation(request);
    recorder.record({ process, type: 'invoke', ...invoked, key, node: policy.first, ...origin });
    const performed = await this.#send(request, policy);
    const { outcome, node, attempts } = performed;
    const about = { process, key, node, ...(attempts.length > 1 ? { attempts: [...attempts] } : {}) };
    if (outcome.type === 'info' && outcome.broken !== undefined) {
      const value = { request: `${request.f} ${key}`, ...outcome.broken };
      recorder.observe({ f: 'bad-answer', node, value });
    }
    if (outcome.type === 'ok') recorder.record({ ...about, type: 'ok', ...outcome.answer });
    else recorder.record({ ...about, type: outcome.type, ...invoked, error: outcome.error });
    this.workload.completed(request, outcome);
    return performed;
  }

  /** Sends a request, and learns from its outcome what is not guaranteed: speed, leader and compare-and-set. */
  #send(request: KeyRequest, policy: RetryPolicy): Promise<OperationResult> {
    const { guarantees, observer, recorder } = this.#context;
    if (guarantees.keepsTimeLimits && guarantees.reportsExactStatus && guarantees.hasFullRegisters)
      return this.#client.perform(request, policy);
    const sentNs = recorder.timeNs();
    return this.#client.perform(request, policy).then((performed) => {
      const { node, outcome } = performed;
      if (request.f === 'write' || request.f === 'append')
        observer.writes.see(node, outcome.type === 'ok', sentNs, recorder.timeNs());
      if (registerOperations.comparesWithValue(request) && isUnsupported(outcome))
        this.#hasCompareAndSet = false;
      return performed;
    });
  }

  #newProcess(): number {
    return this.#processes++;
  }
}

/**
 * Returns whether a sticky client (`isLoyal`) sends its next request to the same node. Such a client always
 * stays after a success, and sometimes stays after a lost response.
 */
function staysWith(outcome: OperationResult['outcome']['type'], random: Random): boolean {
  return outcome === 'ok' || (outcome === 'info' && random.chance(loyaltyAfterLoss));
}
