import { forkSeed, randomText, seededRandom, type Random, type RegisterRequest } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { ClientAction } from '../../scenario/actions/operations.ts';
import type { ClientOutcome } from '../client/outcome.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import type { RoundFaults } from './faults.ts';
import type { LastingLatency } from './lasting-latency.ts';
import { LineTargets } from './line-targets.ts';
import { missed, missIfEmpty, stalled, type Miss } from './miss.ts';
import type { Names } from './names.ts';
import type { Watch } from './watch.ts';
import { demandFor } from '../progress-checks/watch-for-stalls.ts';
import { retryUntilStall } from '../progress-checks/retry-until-stall.ts';

type Operation = Pick<ActionOf<'send'>, 'f' | 'at' | 'key' | 'value' | 'bytes'> &
  Pick<ActionOf<'perform'>, 'withinMs'>;

/** How many of the workload's keys a read-back samples. The final reads have them all. */
const keysSampled = 24;
/**
 * A refused operation is repeated after this share of an election timeout. So it reaches a new leader soon, and
 * does not flood an election.
 */
const retryShare = 1 / 4;
/** An operation that is sent once outlasts a change of leader, even on a store whose elections take seconds. */
const sendWaitMax = { timeouts: 3, ms: 10_000 };
/** Bounds the reads with which a line follows an election, if the latency is short or the election timeout long. */
const readsPerTimeoutMax = 25;

/** The reads and writes of rounds. They assert nothing, because the history is checked. */
export class RoundOperations {
  /** How many lines have waited in vain for the cluster. */
  timeouts = 0;
  readonly #context: RunContext;
  readonly #clients: Clients;
  readonly #watch: Watch;
  readonly #latency: LastingLatency;
  readonly #faults: RoundFaults;
  readonly #random: Random;
  /** The keys that rounds have written. */
  readonly #keys = new Set<string>();
  #sent = 0;
  #latest = { open: 0 };

  constructor(
    context: RunContext,
    clients: Clients,
    watch: Watch,
    latency: LastingLatency,
    faults: RoundFaults,
  ) {
    this.#context = context;
    this.#clients = clients;
    this.#watch = watch;
    this.#latency = latency;
    this.#faults = faults;
    this.#random = seededRandom(forkSeed(context.plan.seed, 'rounds'));
  }

  /** Whether all operations of the latest `send` have ended. */
  get hasResponses(): boolean {
    return this.#latest.open === 0;
  }

  run(action: ClientAction, names: Names): Promise<Miss | undefined> | Miss | undefined {
    switch (action.kind) {
      case 'perform':
        names.event = undefined;
        return missIfEmpty(names, action.at) ?? this.perform(action, names);
      case 'send':
        this.#send(action, names);
        return this.hasResponses ? missed('none of these nodes is running') : undefined;
      case 'read-back':
        return this.#readBack(names);
    }
  }

  #send(action: ActionOf<'send'>, names: Names): void {
    this.#latest = { open: 0 };
    const minTimeoutMs = Math.min(sendWaitMax.ms, sendWaitMax.timeouts * this.#context.plan.electionMs[1]);
    for (const node of names.resolve(action.at))
      for (let n = 0; n < action.count; n += 1) this.#start(action, node, this.#latest, { minTimeoutMs });
  }

  /** Repeats an operation until it succeeds, its time is up, or the cluster has stalled. */
  async perform(operation: Operation, names: Names): Promise<Miss | undefined> {
    const { observer, controller, plan, clock, progress } = this.#context;
    const [, timeoutMs] = plan.electionMs;
    const isForLeader = operation.at === 'leader';
    const racesEveryMs = this.#racesEveryMs(operation);
    // The concurrent reads of one line count once.
    const { timeouts } = this;
    const beganNs = clock.nowNs();
    const waitedMs = (): number => (clock.nowNs() - beganNs) / 1e6;
    const leftMs = (): number => (operation.withinMs ?? Infinity) - waitedMs();
    const targets = new LineTargets({
      named: () => names.resolve(operation.at),
      leaders: () => (observer.leader === null ? names.voters : [observer.leader]),
      isCut: (from, to) => this.#faults.isCut(from, to),
      followedBy: (node) => this.#followedBy(node),
      isSettled: () => waitedMs() > timeoutMs,
    });
    const { served } = targets;
    const isDone = (): boolean => {
      if (!isForLeader) return targets.unserved.length === 0;
      // A leader may serve requests while its status does not respond.
      const { leader, hasSeen } = observer;
      return served.size > 0 && (!hasSeen.leader || leader === null || served.has(leader));
    };
    const isBypassed = (): boolean => isForLeader && observer.leader !== null && served.size > 1;
    const hasTimedOut = await retryUntilStall(this.#context, demandFor(operation.f), async () => {
      if (isDone()) return true;
      const { leader } = observer;
      const isOverdue = waitedMs() > progress.suspicionMs;
      const batch = { open: 0 };
      const isRacing = racesEveryMs !== undefined && !isOverdue;
      // Delays scale with the election timeout, so a slow store's round trip can outlast the timeout of a request.
      const minTimeoutMs = Math.floor(Math.min(waitedMs(), timeoutMs));
      const goesToAll = isForLeader && (isRacing || isOverdue || !observer.hasSeen.leader);
      // A paused node would have these reads first in its queue, where they delay the later ones.
      const getsRequest = (node: NodeId): boolean => !isRacing || controller.state(node) !== 'paused';
      const chosen = isForLeader ? names.resolve('leader').filter((node) => !served.has(node)) : targets.next;
      for (const node of goesToAll ? names.voters.filter(getsRequest) : chosen)
        this.#start(operation, node, batch, { minTimeoutMs, onEnd: targets.attemptAt(node) });
      // A new leader without a no-op entry serves reads only after a write.
      if (isOverdue && operation.f === 'read' && leader !== null)
        this.#start({ f: 'write', at: leader }, leader, batch);
      const hasNews = (): boolean => isDone() || observer.leader !== leader;
      await this.#watch.until(hasNews, Math.min(leftMs(), isRacing ? racesEveryMs : retryShare * timeoutMs));
      await this.#watch.until(
        () => isRacing || hasNews() || (batch.open === 0 && !isOverdue),
        Math.min(leftMs(), timeoutMs),
      );
      return isDone() || isBypassed() || leftMs() < 1;
    });
    if (isDone()) return undefined;
    if (isBypassed())
      return missed(`other nodes served the ${operation.f}, but the leader ${observer.leader} did not`);
    if (hasTimedOut) this.timeouts = timeouts + 1;
    const lacking = isForLeader ? `the leader ${observer.leader}` : targets.unserved.join(', ');
    const result =
      served.size > 0
        ? `the ${operation.f} succeeded at ${[...served].join(', ')}, but not at ${lacking}`
        : `no ${operation.f} succeeded${isForLeader ? '' : ` at ${lacking}`}`;
    return (hasTimedOut ? stalled : missed)(`${result} in ${Math.round(waitedMs() / 1_000)} s`);
  }

  /** A store's `no-leader` can have other causes than its design, so its status is not consulted. */
  #followedBy(node: NodeId): NodeId | undefined {
    const { observer, guarantees } = this.#context;
    const { leader } = observer;
    if (!guarantees.forwardsOrRedirects || leader === null || leader === node) return undefined;
    return observer.status(node)?.leader === leader ? leader : undefined;
  }

  /**
   * A new leader may serve a stale read only during its first round trip, which is over before a status shows it. So
   * under a lasting latency, a read with a time limit goes to every voter at this interval.
   */
  #racesEveryMs({ f, withinMs }: Operation): number | undefined {
    const { maxMs } = this.#latency;
    if (f !== 'read' || withinMs === undefined || maxMs === 0) return undefined;
    return Math.max(maxMs, this.#context.plan.electionMs[1] / readsPerTimeoutMax);
  }

  /** Reads the rounds' own keys, and a sample of the workload's, at the leader. */
  async #readBack(names: Names): Promise<Miss | undefined> {
    const lasting = this.#context.plan.workload.name === 'mixed' ? this.#clients.workload.finalReads() : [];
    const keys = [...this.#keys, ...this.#random.sample(lasting, keysSampled)];
    const misses = await Promise.all(
      keys.map((key) => this.perform({ f: 'read', key, at: 'leader' }, names)),
    );
    return misses.find((miss) => miss !== undefined);
  }

  #start(
    operation: Operation,
    node: NodeId,
    batch: { open: number },
    { minTimeoutMs = 0, onEnd }: { minTimeoutMs?: number; onEnd?: (outcome: ClientOutcome) => void } = {},
  ): void {
    if (!this.#context.controller.isThere(node)) return;
    batch.open += 1;
    const [clients, request] = [this.#clients, this.#requestOf(operation)];
    // A register hides a write that takes effect twice, so the line's write gets an append beside it.
    if (operation.f === 'write' && operation.key !== undefined) clients.appendAt(node);
    const isContended = operation.key === undefined && operation.bytes === undefined;
    clients.performChosen(request, node, { isContended, minTimeoutMs }).then(
      (outcome) => {
        batch.open -= 1;
        onEnd?.(outcome);
        this.#watch.notify();
      },
      (error: unknown) => this.#context.fail(error),
    );
  }

  /** Without a key, operations take the contended registers in turn. Each attempt of a write has a new value. */
  #requestOf({ f, key: chosen, value, bytes = 0 }: Operation): RegisterRequest {
    this.#sent += 1;
    const key = chosen ?? this.#clients.keys[this.#sent % this.#context.plan.workload.keys] ?? '';
    if (f === 'read') return { f, key };
    if (chosen !== undefined) this.#keys.add(chosen);
    const unique = `r${this.#sent}-`;
    const padding = Math.min(bytes, this.#clients.workload.valueBytesMax) - unique.length - 1;
    return { f, key, value: value ?? `${unique}${randomText(this.#random, Math.max(1, padding))}` };
  }
}
