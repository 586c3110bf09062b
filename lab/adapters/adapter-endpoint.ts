/**
 * Implements the HTTP API of `docs/reference/contract.md` for a node that has a different API. Each request is
 * translated into calls to the node's adapter.
 */
import type { Feature } from '../formats/plan/features.ts';
import type { Membership, PartialStatus, NodeId } from '../formats/history/history.ts';
import { messageOf } from '../support/lab-error.ts';
import { parseJson } from '../support/parse-json.ts';
import { redact } from '../support/secrets.ts';
import { isReadable } from './protocols/known-protocols.ts';
import type { Adapter, Exec, NodeHandle, AdapterStatus } from './adapter.ts';
import {
  EndpointError,
  viaAdapter,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from './endpoint.ts';
import type { MembershipCoordinator } from './membership/coordinator.ts';
import { allowsAnyChange } from './membership/steps.ts';
import { DurableTerm } from './durable-term.ts';
import { statusOfProblem } from './problem-types.ts';
import { Refusal } from './refusal.ts';
import { requireListener } from './require-listener.ts';
import { ExchangeLog } from './transcript.ts';
import { withinLimit } from './within-limit.ts';

/** A store may ask its leader for the members, which must not hold up the status. */
const listMs = 300;

export interface AdaptedNode {
  readonly id: NodeId;
  readonly token: string;
  /** The endpoints for the node's client port and peer port. */
  readonly client: Endpoint & { readonly origin: string };
  readonly peer: Endpoint;
  readonly exec?: Exec;
  /** Undefined if the adapter does not support membership changes. */
  readonly joins: MembershipCoordinator | undefined;
  readonly handleOf?: (node: NodeId, timeoutMs: number) => NodeHandle;
  /** Whether this is the only real node, with all its peers simulated by the lab. */
  readonly hasFakePeers?: boolean;
  /** Shared by all endpoints of a cluster. Undefined if the adapter's `prepareCluster` is not to be called. */
  readonly preparation?: { isDone: boolean } | undefined;
}

export class AdapterEndpoint implements Endpoint {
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

  get origin(): string {
    return this.#node.client.origin;
  }

  async send(request: EndpointRequest): Promise<EndpointResponse> {
    try {
      const response = this.#handle(request, createHandle(this.#node, request.timeoutMs));
      return jsonResponse(200, await withinLimit({ id: this.#node.id, leftMs: request.timeoutMs }, response));
    } catch (error) {
      if (error instanceof EndpointError) throw error;
      // Only a `Refusal` guarantees that the request had no effect. Any other error leaves the outcome
      // unknown.
      if (!(error instanceof Refusal)) return problem(500, 'about:blank', messageOf(error));
      // The contract's 501 gives no guarantee about a register operation, but an adapter's refusal does.
      const isLacking = error.type === 'unsupported' && request.path.startsWith('/registers/');
      const type = isLacking ? 'method-not-allowed' : error.type;
      return problem(statusOfProblem[type], type, error.message, error.leader);
    }
  }

  async #handle({ method, path, body = '{}' }: EndpointRequest, node: NodeHandle): Promise<object> {
    const adapter = this.#adapter;
    const { joins } = this.#node;
    const [, resource, key = '', action] = path.split('/');
    const fields = (): Record<string, string> => JSON.parse(body) as Record<string, string>;
    if (resource === 'registers' && (await joins?.serves(node.id)) === false)
      throw new EndpointError('not-sent', `${node.id} is not a member`);
    if (resource === 'registers') await this.#prepareCluster(node);
    switch (`${method} ${resource}${action === undefined ? '' : `/${action}`}`) {
      case 'GET status':
        return this.#status(node);
      case 'GET registers':
        return { value: await adapter.read(node, decodeURIComponent(key)) };
      case 'PUT registers':
        await adapter.write(node, decodeURIComponent(key), fields().value ?? '');
        return {};
      case 'POST registers/cas': {
        if (adapter.compareAndSet === undefined) break;
        const { from = null, to = '' } = fields();
        const done = await adapter.compareAndSet(node, decodeURIComponent(key), from, to);
        return typeof done === 'boolean' ? { swapped: done } : { swapped: false, value: done.found };
      }
      case 'POST registers/append':
        if (adapter.append === undefined) break;
        await adapter.append(node, decodeURIComponent(key), fields().value ?? '');
        return {};
      case 'POST leader':
        if (adapter.transfer === undefined) break;
        await adapter.transfer(
          node,
          fields().to ?? '',
          this.#node.handleOf?.(fields().to ?? '', node.leftMs),
        );
        return {};
      case 'POST snapshot':
        if (adapter.snapshot === undefined) break;
        await adapter.snapshot(node);
        return {};
      case 'POST maintenance':
        if (adapter.maintain === undefined) break;
        await adapter.maintain(node);
        return {};
      case 'POST digest':
        if (adapter.digest !== undefined) return { ...(await adapter.digest(node)) };
        break;
      case 'GET membership':
        if (joins !== undefined) return joins.configuration(node);
        break;
      case 'PUT membership':
        if (joins !== undefined) return joins.change(node, JSON.parse(body) as Membership);
        break;
    }
    throw new Refusal('unsupported', `the adapter does not support ${method} ${path}`);
  }

  /** Refuses the operation if the cluster is not prepared, because the operation has not been sent then. */
  async #prepareCluster(node: NodeHandle): Promise<void> {
    const { preparation } = this.#node;
    if (preparation === undefined || preparation.isDone) return;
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
    return { id, features, ...fields, ...log, leader, ...terms, ...configuration, ...absence };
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
    await requireListener(this.origin);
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

/**
 * Returns the `NodeHandle` for one request from the lab. The adapter may use the handle for several HTTP
 * calls.
 */
export function createHandle(
  { id, token, client, peer, exec }: Pick<AdaptedNode, 'id' | 'token' | 'client' | 'peer' | 'exec'>,
  timeoutMs: number,
): NodeHandle {
  const untilMs = performance.now() + timeoutMs;
  let hasSent = false;
  return {
    id,
    token,
    get address() {
      return new URL(client.origin).host;
    },
    get leftMs() {
      return Math.max(1, Math.ceil(untilMs - performance.now()));
    },
    refuse(type, why, leader) {
      throw new Refusal(type, why, leader);
    },
    ...(exec && {
      exec(this: NodeHandle, argv) {
        hasSent = true;
        const result = exec(argv, this.leftMs);
        ExchangeLog.current?.add(
          argv.join(' '),
          result.then(({ code, stdout, stderr }) => ({ body: `exit code ${code} ${stdout} ${stderr}` })),
        );
        return result;
      },
    }),
    async http(method, path, body, { headers = {}, port = 'client', withinMs = Infinity } = {}) {
      const isJson = body !== undefined && typeof body !== 'string';
      try {
        const response = await { client, peer }[port].send({
          method,
          path,
          timeoutMs: Math.min(withinMs, this.leftMs),
          headers: { ...(isJson && { 'content-type': 'application/json' }), ...headers },
          ...(body !== undefined && { body: isJson ? JSON.stringify(body) : body }),
        });
        hasSent = true;
        return { ...response, json: parseJson(response.body.replace(/^\uFEFF/, '')) };
      } catch (error) {
        // Do not report `not-sent` if an earlier HTTP call for this request was sent, because that call may
        // have taken effect.
        if (error instanceof EndpointError && error.code === 'not-sent' && hasSent)
          throw new EndpointError('closed', error.message);
        throw error;
      }
    },
  };
}

function jsonResponse(status: number, body: object): EndpointResponse {
  return {
    status,
    headers: { 'content-type': 'application/json', via: viaAdapter },
    body: JSON.stringify(body),
  };
}

function problem(status: number, type: string, title: string, leader?: NodeId): EndpointResponse {
  return jsonResponse(status, {
    type,
    title: redact(title),
    status,
    ...(leader !== undefined && { leader }),
  });
}
