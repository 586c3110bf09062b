/** The operations of a node that has its own API, as the lab needs them. Each is translated into calls to its adapter. */
import type { KeyRequest } from '@raft-lab/workloads';
import type { Feature } from '../formats/plan/features.ts';
import type {
  Digest,
  Membership,
  MembershipResponse,
  PartialStatus,
  NodeId,
} from '../formats/history/history.ts';
import { messageOf } from '../support/lab-error.ts';
import { isReadable } from './protocols/known-protocols.ts';
import type { Adapter, NodeHandle, AdapterStatus } from './adapter.ts';
import { EndpointError } from './endpoint.ts';
import type { MembershipCoordinator } from './membership/coordinator.ts';
import { allowsAnyChange } from './membership/steps.ts';
import { DurableTerm } from './durable-term.ts';
import { createHandle, type NodeAccess } from './node-handle.ts';
import { Refusal } from './refusal.ts';
import { requireListener } from './require-listener.ts';
import { withinLimit } from './within-limit.ts';

/** A store may ask its leader for the members, which must not hold up the status. */
const listMs = 300;

export interface AdaptedNode extends NodeAccess {
  /** Undefined if the adapter does not support membership changes. */
  readonly joins: MembershipCoordinator | undefined;
  readonly handleOf?: (node: NodeId, timeoutMs: number) => NodeHandle;
  /** Whether this is the only real node, with all its peers simulated by the lab. */
  readonly hasFakePeers?: boolean;
  /** Shared by all endpoints of a cluster. Undefined if the adapter's `prepareCluster` is not to be called. */
  readonly preparation?: { isDone: boolean } | undefined;
}

/** The result of a register operation, with the fields of the contract's response. */
interface RegisterFields {
  readonly value?: string | null;
  readonly swapped?: boolean;
}

/**
 * Each operation rejects with an `EndpointError` when its time is up. Only a `Refusal` guarantees that it had no effect.
 * Any other error leaves the outcome unknown.
 */
export class AdaptedStore {
  readonly #adapter: Adapter;
  readonly #node: AdaptedNode;
  readonly #durableTerm = new DurableTerm();
  #term = 0;
  #timesJoined = 0;
  /**
   * A lower bound on the reported term. A node that rejoins with its data is restarted without the history showing it,
   * and may have lost its latest term. One with an empty disk gets none: its old term may be one that no other node has.
   */
  #termAtLeast = 0;

  constructor(adapter: Adapter, node: AdaptedNode) {
    this.#adapter = adapter;
    this.#node = node;
  }

  status(timeoutMs: number): Promise<PartialStatus> {
    return this.#within(timeoutMs, (node) => this.#status(node));
  }

  /** Reads, writes, compares and sets, or appends. */
  perform(request: KeyRequest, timeoutMs: number): Promise<RegisterFields> {
    return this.#within(timeoutMs, async (node) => {
      const { joins, preparation } = this.#node;
      try {
        if (joins !== undefined && !(await joins.serves(node.id)))
          throw new EndpointError('not-sent', `${node.id} is not a member`);
        if (preparation?.isDone === false) await this.#prepareCluster(node, preparation);
        return await this.#perform(node, request);
      } catch (error) {
        // The contract's 501 gives no guarantee about a register operation, but an adapter's refusal does.
        if (!(error instanceof Refusal) || error.type !== 'unsupported') throw error;
        throw new Refusal('method-not-allowed', error.message, error.leader);
      }
    });
  }

  membership(timeoutMs: number): Promise<MembershipResponse> {
    return this.#within(timeoutMs, async (node) =>
      (this.#node.joins ?? unsupported('GET /membership')).configuration(node),
    );
  }

  changeMembership(goal: Membership, timeoutMs: number): Promise<MembershipResponse> {
    return this.#within(timeoutMs, async (node) =>
      (this.#node.joins ?? unsupported('PUT /membership')).change(node, goal),
    );
  }

  transfer(to: NodeId, timeoutMs: number): Promise<void> {
    return this.#within(timeoutMs, async (node) => {
      if (this.#adapter.transfer === undefined) unsupported('POST /leader');
      await this.#adapter.transfer(node, to, this.#node.handleOf?.(to, node.leftMs));
    });
  }

  snapshot(timeoutMs: number): Promise<void> {
    return this.#within(timeoutMs, async (node) => {
      if (this.#adapter.snapshot === undefined) unsupported('POST /snapshot');
      await this.#adapter.snapshot(node);
    });
  }

  maintain(timeoutMs: number): Promise<void> {
    return this.#within(timeoutMs, async (node) => {
      if (this.#adapter.maintain === undefined) unsupported('POST /maintenance');
      await this.#adapter.maintain(node);
    });
  }

  digest(timeoutMs: number): Promise<Digest> {
    return this.#within(timeoutMs, async (node) => {
      if (this.#adapter.digest === undefined) unsupported('POST /digest');
      return { ...(await this.#adapter.digest(node)) };
    });
  }

  #within<T>(timeoutMs: number, call: (node: NodeHandle) => Promise<T>): Promise<T> {
    return withinLimit({ id: this.#node.id, leftMs: timeoutMs }, call(createHandle(this.#node, timeoutMs)));
  }

  async #perform(node: NodeHandle, request: KeyRequest): Promise<RegisterFields> {
    const adapter = this.#adapter;
    const { key } = request;
    switch (request.f) {
      case 'read':
        return { value: await adapter.read(node, key) };
      case 'write':
        await adapter.write(node, key, request.value);
        return {};
      case 'cas': {
        if (adapter.compareAndSet === undefined)
          unsupported(`POST /registers/${encodeURIComponent(key)}/cas`);
        const done = await adapter.compareAndSet(node, key, request.from, request.to);
        return typeof done === 'boolean' ? { swapped: done } : { swapped: false, value: done.found };
      }
      case 'append':
        if (adapter.append === undefined) unsupported(`POST /registers/${encodeURIComponent(key)}/append`);
        await adapter.append(node, key, request.value);
        return {};
    }
  }

  /** Refuses the operation if the cluster is not prepared, because the operation has not been sent then. */
  async #prepareCluster(node: NodeHandle, preparation: { isDone: boolean }): Promise<void> {
    try {
      await this.#adapter.prepareCluster?.(node);
    } catch (error) {
      if (error instanceof Refusal) throw error;
      throw new Refusal('no-leader', `the adapter's prepareCluster failed: ${messageOf(error)}`);
    }
    preparation.isDone = true;
  }

  async #status(node: NodeHandle): Promise<PartialStatus> {
    const { id, joins, hasFakePeers } = this.#node;
    const can = (feature: Feature, call: 'transfer' | 'snapshot' | 'wire'): Feature[] =>
      this.#adapter[call] === undefined ? [] : [feature];
    const features = [
      ...(joins === undefined ? [] : (['membership'] as const)),
      ...can('transfer', 'transfer'),
      ...(hasFakePeers === true || isReadable(this.#adapter.wire) ? can('rpc', 'wire') : []),
    ];
    // Read the join count before requesting the status. Otherwise a status from before the node's disk was
    // wiped could be attributed to the rejoined node.
    const timesJoined = joins?.timesJoined(id) ?? 0;
    const ofMember = await this.#memberStatus(node);
    const isOutside = ofMember === undefined;
    const own: AdapterStatus = ofMember ?? { role: 'idle', leader: null };
    const configuration = await this.#listed(ofMember);
    if (timesJoined > this.#timesJoined && joins?.rejoin !== 'empty') this.#termAtLeast = this.#term;
    this.#timesJoined = timesJoined;
    const { term, ...fields } = own;
    const terms = this.#terms(own, isOutside);
    const named = own.role === 'leader' ? id : (own.leader ?? '');
    // If this status reports another term than the node did, the leader would be attributed to the wrong term.
    const leader = named !== '' && (terms.term ?? term) === term ? named : null;
    // In a cluster of real nodes, list the snapshot feature only if the status has a snapshot index. Without
    // that index, the lab cannot check that a snapshot was taken.
    if (hasFakePeers === true || own.snapshotIndex !== undefined)
      features.push(...can('snapshot', 'snapshot'));
    // A system need not read its indexes at one instant, so its commit index may be newer than its log's end.
    const log = own.lastLogIndex !== undefined && {
      lastLogIndex: Math.max(own.lastLogIndex, own.commitIndex ?? 0),
    };
    const absence = this.#adapter.status === undefined && ({ hasStatus: false } as const);
    return withoutUndefined({
      id,
      features,
      ...fields,
      ...log,
      leader,
      ...terms,
      ...configuration,
      ...absence,
    });
  }

  /** Returns undefined for a node outside the cluster, which may report a stale leader or a cluster of its own. */
  async #memberStatus(node: NodeHandle): Promise<AdapterStatus | undefined> {
    const standing = this.#node.joins?.standingOf(node.id) ?? 'member';
    if (standing === 'member') return this.#ownStatus(node);
    // A node whose removal was lost can be elected. If it were shown as idle, the cluster would seem to have no leader.
    const own = standing === 'leaving' ? await this.#ownStatus(node).catch(() => undefined) : undefined;
    return own?.role === 'leader' ? own : undefined;
  }

  /** With fake peers, the node may be unable to list its members. Test cases request them separately. */
  async #listed(own: AdapterStatus | undefined): Promise<Partial<PartialStatus>> {
    const { joins, hasFakePeers } = this.#node;
    const { members } = this.#adapter;
    if (joins === undefined || hasFakePeers === true) return {};
    if (own === undefined) return { voters: [], learners: [] };
    // The lab numbers the configurations itself, so the store's index cannot be compared with the history.
    const unnumbered = { configIndex: undefined };
    // A list may need a command, and can be compared only together with an applied index.
    const isUseful = joins.hasChanged && own.appliedIndex !== undefined;
    if (members?.list === undefined || !(isUseful || allowsAnyChange(members))) return unnumbered;
    const node = createHandle(this.#node, listMs);
    return { ...unnumbered, ...(await withinLimit(node, members.list(node)).catch(() => undefined)) };
  }

  async #ownStatus(node: NodeHandle): Promise<AdapterStatus> {
    if (this.#adapter.status !== undefined) return this.#adapter.status(node);
    await requireListener(this.#node.client.origin);
    return { leader: null };
  }

  /** Term 0 counts as no term: it has no leader, and a node may report it until it has loaded its state. */
  #terms(own: AdapterStatus, isOutside: boolean): Pick<PartialStatus, 'term' | 'persistedTerm'> {
    const { term = 0 } = own;
    if (term === 0 && !isOutside && this.#termAtLeast === 0) return {};
    if (term !== 0) this.#term = Math.max(term, this.#termAtLeast);
    if (term >= this.#termAtLeast) this.#termAtLeast = 0;
    const persistedTerm = own.persistedTerm ?? this.#durableTerm.after(own);
    return { term: this.#term, ...(persistedTerm < this.#term && { persistedTerm }) };
  }
}

/** @param route names the operation as the contract does */
function unsupported(route: string): never {
  throw new Refusal('unsupported', `the adapter does not support ${route}`);
}

/** A status in memory must equal the one that is read from the stored history. */
function withoutUndefined(status: PartialStatus): PartialStatus {
  const defined: Record<string, unknown> = {};
  for (const name of Object.keys(status) as (keyof PartialStatus)[])
    if (status[name] !== undefined) defined[name] = status[name];
  return defined as PartialStatus;
}
