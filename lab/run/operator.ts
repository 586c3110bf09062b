import { hasRounds } from '../formats/plan/plan.ts';
import type { ClusterOutcome } from './client/outcome.ts';
import type { StoreClient, TaggedMembership } from './client/store-client.ts';
import { isSameMembership, possibleVoters } from '../formats/history/configurations.ts';
import type { Membership, NodeId } from '../formats/history/history.ts';
import { adapterLimitMs, storeChangeMs } from '../formats/history/limits.ts';
import { edited, editOf, type MembershipEdit } from './nemesis/edit.ts';
import type { RequestOutcome, ClusterOperator } from './nemesis/nemesis.ts';
import type { UnstampedEvent, Without } from './recorder.ts';
import type { RunContext } from './run-context.ts';
import { isFaultFree } from '../check/facts/fault-free.ts';

/** How long a membership change is retried before the lab gives up, or checks for a stall. */
const changeTimeoutMs = 12_000;
/**
 * Rounds wait for each change, so a cluster that accepts none would prolong the run by minutes. After `timeouts` in
 * a row, a plan with rounds retries a change only for `ms`.
 */
const whileStuck = { timeouts: 2, ms: 500 };
/** A leader gives up a transfer after an election timeout (thesis §3.10). This is ten of the default. */
const transferTimeoutMs = 3_000;
/** The observer's interval: a new leader is not known sooner. */
const retryIntervalMs = 100;
/** After this time without a response, the outcome of a request is unknown. */
const requestTimeoutMs = 5_000;
/** As long as a status poll gets, so that a silent node does not hold up a change. */
const listTimeoutMs = 1_000;
/** The step id under which the history records the final membership change, which follows all plan steps. */
export const settling = 'settle';

/** How long a change that timed out is requested again, before further membership steps. */
export const revertWithinMs = 10_000;

/** An administrative request, and the node that it is sent to. */
type OperatorRequest = Without<
  Extract<UnstampedEvent, { process: 'operator' }>,
  'process' | 'type' | 'error'
>;

/** The lab itself holds a change back if the leader's configuration is unknown, or if the change is impossible. */
type Attempt = ClusterOutcome | { readonly type: 'unsent' | 'impossible'; readonly error: string };

const noLeader = 'there was no leader';

/**
 * Sends administrative requests to the cluster, and records them in the history. The requests use an endpoint
 * that injected faults do not affect.
 */
export class Operator implements ClusterOperator {
  readonly #context: RunContext;
  readonly #timeoutMs: number;
  /** The configuration that would be in effect if every requested membership change had been accepted. */
  #wanted: Membership;
  /** The ETag of the configuration before the first change. */
  #firstEtag: TaggedMembership['etag'] | undefined;
  #changes: Promise<unknown> = Promise.resolve();
  #timeoutsInRow = 0;
  #goals = 0;
  #requests = 0;

  constructor(context: RunContext) {
    this.#context = context;
    this.#timeoutMs = context.cluster.memberLimits === undefined ? requestTimeoutMs : storeChangeMs;
    this.#wanted = { voters: context.plan.voters, learners: [] };
  }

  change(
    step: string,
    choose: (leader: NodeId, isFree: boolean) => MembershipEdit,
    owed?: MembershipEdit,
  ): Promise<RequestOutcome> {
    return this.#inTurn(() => {
      if (owed !== undefined) this.#wanted = edited(this.#wanted, owed);
      if (this.#context.cluster.memberLimits !== undefined)
        return this.#timeoutsInRow > 0 && owed === undefined
          ? Promise.resolve({ kind: 'given-up', reason: 'an earlier change is unfinished' })
          : this.#changeWithRetries(step, this.#timeoutsInRow > 0 ? whileStuck.ms : adapterLimitMs, choose);
      const isStuck = this.#timeoutsInRow >= whileStuck.timeouts && hasRounds(this.#context.plan);
      return this.#changeWithRetries(step, isStuck ? whileStuck.ms : changeTimeoutMs, choose);
    });
  }

  changeOnce(step: string, edit: MembershipEdit): Promise<RequestOutcome> {
    return this.#inTurn(async () => {
      const { leader } = this.#context.observer;
      if (leader === null) return { kind: 'given-up', reason: noLeader };
      const outcome = await this.#attemptChange(step, this.#newGoal(), leader, () => edit);
      // A change that may still take effect is completed before the final reads.
      if (outcome.type === 'ok' || outcome.type === 'info') this.#wanted = edited(this.#wanted, edit);
      return outcome.type === 'ok' ? { kind: 'done' } : { kind: 'given-up', reason: outcome.error };
    });
  }

  /**
   * Requests the configuration that the cluster should have after all plan steps. Does nothing if that
   * configuration is already known to be in effect.
   */
  async settle(forMs = changeTimeoutMs): Promise<void> {
    await this.#changes;
    const { certain } = this.#context.configurations;
    if (certain !== undefined && isSameMembership(certain, this.#wanted)) return;
    const { voters, learners } = this.#wanted;
    const wanted = new Map([
      ...this.#context.cluster.nodes.map((node) => [node, 'outside'] as const),
      ...voters.map((node) => [node, 'voter'] as const),
      ...learners.map((node) => [node, 'learner'] as const),
    ]);
    await this.#inTurn(() => this.#changeWithRetries(settling, forMs, () => wanted));
  }

  /**
   * Requests a change with an outdated ETag, unless a change has been rejected already. The leader must reject it,
   * which lets the run check that a rejected change has no effect. If it is accepted, `settle` reverts it.
   */
  async provokeRejection(): Promise<void> {
    const { guarantees, observer, recorder } = this.#context;
    const wasRejected = recorder.events.some(({ f, type }) => f === 'change-membership' && type === 'fail');
    const [leader, etag] = [observer.leader, this.#firstEtag];
    if (wasRejected || leader === null || etag === undefined || !guarantees.completesAdminRequests) return;
    const now = await this.#store(leader).membership(listTimeoutMs);
    if (typeof now === 'string' || now.etag === etag) return;
    const follower = now.voters.filter((node) => node !== leader).slice(0, 1);
    const to = edited(now, editOf(follower, 'outside'));
    if (follower.length > 0)
      await this.#requestChange('outdated change', this.#newGoal(), leader, { ...now, etag }, to);
  }

  async takeSnapshot(step: string, node: NodeId): Promise<void> {
    const request = this.#requestFor(step, this.#newGoal());
    await this.#recorded({ f: 'take-snapshot', node, value: request }, () =>
      this.#store(node).takeSnapshot(this.#timeoutMs),
    );
  }

  async maintain(step: string, node: NodeId): ReturnType<ClusterOperator['maintain']> {
    const { clock } = this.#context;
    const beganNs = clock.nowNs();
    const value = this.#requestFor(step, this.#newGoal());
    const outcome = await this.#recorded({ f: 'maintain', node, value }, () =>
      this.#store(node).maintain(this.#timeoutMs),
    );
    return outcome.type === 'ok' ? { tookMs: Math.ceil((clock.nowNs() - beganNs) / 1e6) } : outcome;
  }

  async transferLeadership(step: string, to: NodeId, once = false): Promise<RequestOutcome> {
    const goal = this.#newGoal();
    return this.#retryAtLeader(transferTimeoutMs, async (leader) => {
      const value = { ...this.#requestFor(step, goal), to };
      const outcome = await this.#recorded({ f: 'transfer-leadership', node: leader, value }, () =>
        this.#store(leader).transfer(to, this.#timeoutMs),
      );
      // Treat an unknown outcome as success, because the leader has at least attempted the transfer. Status
      // polls will show which node leads next.
      return outcome.type === 'info' || once ? { type: 'ok' } : outcome;
    });
  }

  async #changeWithRetries(
    step: string,
    forMs: number,
    choose: (leader: NodeId, isFree: boolean) => MembershipEdit,
  ): Promise<RequestOutcome> {
    const goal = this.#newGoal();
    let edit: MembershipEdit = new Map();
    const attempts: Attempt['type'][] = [];
    const attempt = async (leader: NodeId): Promise<Attempt> => {
      const isFree = !attempts.includes('info');
      const outcome = await this.#attemptChange(step, goal, leader, (now) => {
        // Choose the change again for each attempt. The exception is if an earlier attempt with an unknown
        // outcome has taken effect by now: choosing again could then make a second, different change.
        if (isFree || !isSameMembership(now, edited(now, edit))) edit = choose(leader, isFree);
        return edit;
      });
      attempts.push(outcome.type);
      return outcome;
    };
    let outcome = await this.#retryAtLeader(forMs, attempt);
    const last = attempts.at(-1);
    if (last === 'impossible') return outcome;
    if ((last === 'fail' || last === 'info') && (await this.#demandChange(attempt)))
      outcome = { kind: 'done' };
    this.#wanted = edited(this.#wanted, edit);
    this.#timeoutsInRow = outcome.kind === 'done' ? 0 : this.#timeoutsInRow + 1;
    return outcome;
  }

  /** Requests a change in a progress check, if no fault can be the reason why it failed. Returns whether it succeeded. */
  async #demandChange(attempt: (leader: NodeId) => Promise<Attempt>): Promise<boolean> {
    const { progress } = this.#context;
    await progress.current;
    const hasFailed = progress.unmet.some(({ demand }) => demand.property === 'membership');
    if (hasFailed || !isFaultFree(progress.tracker.cluster.conditions)) return false;
    const change = { isDone: false };
    await progress.check({ property: 'membership', requests: ['write', 'change'] }, async (leader) => {
      change.isDone ||= (await attempt(leader)).type === 'ok';
    });
    return change.isDone;
  }

  async #attemptChange(
    step: string,
    goal: number,
    node: NodeId,
    choose: (now: Membership) => MembershipEdit,
  ): Promise<Attempt> {
    const now = await this.#store(node).membership(listTimeoutMs);
    if (typeof now === 'string') return { type: 'unsent', error: now };
    return this.#requestChange(step, goal, node, now, edited(now, choose(now)));
  }

  async #requestChange(
    step: string,
    goal: number,
    node: NodeId,
    now: TaggedMembership,
    to: Membership,
  ): Promise<Attempt> {
    if (to.voters.length === 0) return { type: 'impossible', error: 'no voter would be left' };
    const { index: onTopOf, voters, learners, etag } = now;
    const from = { voters, learners };
    if (this.#context.configurations.repeatsReplaced({ from, to, onTopOf }))
      return { type: 'unsent', error: `${node} reports a configuration that has been replaced` };
    const value = { ...this.#requestFor(step, goal), onTopOf, from, to };
    this.#firstEtag ??= etag;
    return this.#recorded({ f: 'change-membership', node, value }, () =>
      this.#store(node).changeMembership(to, etag, this.#timeoutMs),
    );
  }

  /** Calls `attempt` with the current leader until it succeeds, or for `forMs`. */
  async #retryAtLeader(
    forMs: number,
    attempt: (leader: NodeId) => Promise<Attempt>,
  ): Promise<RequestOutcome> {
    const { clock, signal } = this.#context;
    const untilNs = clock.nowNs() + forMs * 1e6;
    let reason = noLeader;
    for (let turn = 0; clock.nowNs() < untilNs && !signal.aborted; turn += 1) {
      const leader = this.#recipient(turn);
      if (leader !== null) {
        const outcome = await attempt(leader);
        if (outcome.type === 'ok') return { kind: 'done' };
        if (outcome.type === 'impossible') return { kind: 'given-up', reason: outcome.error };
        reason = outcome.error;
      }
      await this.#context.sleep(retryIntervalMs);
    }
    if (signal.aborted) return { kind: 'given-up', reason: `the run ended; last error: ${reason}` };
    return {
      kind: 'given-up',
      reason: `the request timed out after ${forMs / 1_000} s; last error: ${reason}`,
    };
  }

  /** If a store reports no leader, the lab's guess may be a follower that forwards only writes. */
  #recipient(turn: number): NodeId | null {
    const { guarantees, observer, configurations } = this.#context;
    if (guarantees.reportsExactStatus || observer.hasSeen.leader || turn === 0) return observer.leader;
    const voters = possibleVoters(configurations.possible);
    return voters[turn % voters.length] ?? null;
  }

  async #recorded(requested: OperatorRequest, send: () => Promise<ClusterOutcome>): Promise<ClusterOutcome> {
    const { recorder } = this.#context;
    recorder.record({ process: 'operator', type: 'invoke', ...requested });
    const outcome = await send();
    if (outcome.type !== 'ok')
      recorder.record({ process: 'operator', type: outcome.type, ...requested, error: outcome.error });
    else if (requested.f === 'change-membership' && outcome.answer !== undefined) {
      const value = { ...requested.value, answer: outcome.answer };
      recorder.record({ process: 'operator', type: 'ok', ...requested, value });
    } else recorder.record({ process: 'operator', type: 'ok', ...requested });
    return outcome;
  }

  /** Runs membership changes one at a time. The next one starts even if the previous one failed. */
  #inTurn(work: () => Promise<RequestOutcome>): Promise<RequestOutcome> {
    const turn = this.#changes.then(work, work);
    this.#changes = turn.catch(() => undefined);
    return turn;
  }

  #store(node: NodeId): StoreClient {
    return this.#context.store(node, 'observer');
  }

  #newGoal(): number {
    this.#goals += 1;
    return this.#goals;
  }

  #requestFor(step: string, goal: number): { step: string; goal: number; request: number } {
    this.#requests += 1;
    return { step, goal, request: this.#requests };
  }
}
