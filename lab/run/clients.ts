import {
  registerOperations,
  clientRoles,
  registerKeys,
  type KeyRequest,
  type RegisterRequest,
} from '@raft-lab/workloads';
import { OperationSender } from './client/operation-sender.ts';
import type { ClientOutcome } from './client/outcome.ts';
import type { RetryPolicy, OperationResult } from './client/register-client.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { ClientControl } from './nemesis/nemesis.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { RunContext } from './run-context.ts';
import { ActiveWorkload } from './workload/active-workload.ts';
import { LastingWrites } from './workload/lasting-writes.ts';
import { noNodeMs, WorkloadLoop } from './workload/workload-loop.ts';
import { progressKey } from '../check/progress/rule.ts';

/** Concurrent writes can share a flush, and a store may need thousands before it compacts its log. */
const fillerClients = 16;

/** Long enough for the node, rather than the client, to decide the outcome of a write. */
const scriptedRoundMs = 5_000;

/** Starts the workload, and sends the single operations of rounds, faults, checks and users' tests beside it. */
export class Clients implements ClientControl {
  readonly workload: ActiveWorkload;
  readonly lasting: LastingWrites;
  readonly #context: RunContext;
  readonly #sender: OperationSender;
  readonly #loop: WorkloadLoop;
  /** Bursts and scripted operations. The run waits for them when the workload ends. */
  readonly #extraOperations: Promise<unknown>[] = [];
  readonly #scriptedKeys = new Set<string>();
  /** The process numbers that the next scripted operation can reuse. */
  readonly #idleProcesses: number[] = [];
  #isWorking = false;

  constructor(context: RunContext) {
    this.#context = context;
    this.workload = new ActiveWorkload(context);
    this.lasting = new LastingWrites(context);
    this.#sender = new OperationSender(context, this.workload);
    this.#loop = new WorkloadLoop(context, this.#sender, this.lasting);
  }

  /** The contended registers, and the keys of scripted operations. */
  get keys(): readonly string[] {
    return [...new Set([...registerKeys(this.#sender.settings.keys), ...this.#scriptedKeys])];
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
    this.#sender.settings = settings;
    this.#isWorking = true;
    if (settings.readOnly !== true)
      this.#context.progress.sender = {
        write: (node, value) => this.write(node, value, progressKey),
        read: this.read.bind(this),
      };
    await Promise.all(
      roles.map((role, client) => this.#loop.workAs(role, client, () => generator.next(client), signal)),
    );
    await Promise.all(this.#extraOperations);
  }

  /** Sends a write to each node. Its key is never read, so the history omits it. */
  async probe(nodes: readonly NodeId[]): Promise<void> {
    await Promise.all(
      nodes.map((node) => this.#sender.send(registerOperations.probe, this.#sender.once(node))),
    );
  }

  /** Sends a request that the history omits, so no recorded operation may use its key. */
  async sendUnrecorded(request: RegisterRequest, node: NodeId, timeoutMs?: number): Promise<ClientOutcome> {
    return (
      await this.#sender.send(request, {
        ...this.#sender.once(node),
        ...(timeoutMs !== undefined && { timeoutMs }),
      })
    ).outcome;
  }

  sendBurst(node: NodeId, f: 'read' | 'write', count: number, name: string): void {
    for (const request of registerOperations.burst(f, count, this.keys, `${name}-${node}`))
      this.#extraOperations.push(
        this.#sender.perform(this.#sender.newProcess(), request, this.#sender.once(node)),
      );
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
        const { outcome } = await this.#sender.sendFiller(request, nodes.at(turn % nodes.length) ?? '');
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
    this.#loop.avoid(node);
  }

  stopAvoiding(node: NodeId): void {
    this.#loop.stopAvoiding(node);
  }

  /**
   * Returns a client for operations outside the workload, such as the reads at the end of a run. The client
   * has its own process number in the history.
   */
  visitor(): (request: RegisterRequest, node: NodeId) => Promise<OperationResult> {
    let process = this.#sender.newProcess();
    return async (request, node) => {
      const performed = await this.#sender.perform(process, request, this.#sender.once(node));
      if (performed.outcome.type === 'info') process = this.#sender.newProcess();
      return performed;
    };
  }

  /**
   * Performs an operation that a user's test chose. It is sent once, and only to `node`. Calls may overlap,
   * because each operation in flight has its own process number.
   */
  performScripted(request: RegisterRequest, node: NodeId, timeoutMs: number): Promise<ClientOutcome> {
    this.#scriptedKeys.add(request.key);
    return this.#performExtra(request, { ...this.#sender.once(node), timeoutMs }, { scripted: true });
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
    return this.#performExtra(request, this.#sender.once(node, minTimeoutMs));
  }

  /** Sends an append, if the store has that operation, and does not wait for it. */
  appendAt(node: NodeId): void {
    const request = this.#isWorking ? this.lasting.nextAppend() : undefined;
    if (request !== undefined)
      this.#performExtra(request, this.#sender.once(node)).catch((error: unknown) =>
        this.#context.fail(error),
      );
  }

  async #performExtra(
    request: KeyRequest,
    policy: RetryPolicy,
    origin?: { readonly scripted: true },
  ): Promise<ClientOutcome> {
    const process = this.#idleProcesses.pop() ?? this.#sender.newProcess();
    const performing = this.#sender.perform(process, request, policy, origin);
    this.#extraOperations.push(performing);
    const { outcome } = await performing;
    if (outcome.type !== 'info') this.#idleProcesses.push(process);
    return outcome;
  }
}
