/** The simulated reference node, as the lab sees a store whose adapter has little more than a read and a write. */
import {
  EndpointError,
  viaAdapter,
  type Endpoint,
  type EndpointRequest,
  type EndpointResponse,
} from '../../adapters/endpoint.ts';
import type { AccessPath } from '../../cluster/cluster.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';
import { SimCluster, type SimClusterOptions } from '../cluster/sim-cluster.ts';
import { ReferenceProgram, type ReferenceOptions } from '../reference/reference-program.ts';
import { raftGuarantees } from '../../formats/history/guarantees.ts';

export interface StoreTraits {
  /** The fields of the store's status. By default, it has none. */
  readonly reports?: readonly ('role' | 'leader' | 'term')[];
  readonly features?: Status['features'];
  /** How a follower responds. By default, it forwards the request. */
  readonly follower?: 'error' | 'refusal' | 'silence';
  /** If set, each node serves one request at a time, and needs this long for it. */
  readonly serviceMs?: number;
}

export class ReducedStore extends SimCluster {
  readonly hasAdapter = true;
  readonly guarantees = raftGuarantees;
  readonly hasTransparentLinks = true;
  readonly #traits: StoreTraits;
  readonly #busyUntilMs = new Map<NodeId, number>();

  constructor(options: ReferenceOptions & SimClusterOptions, traits: StoreTraits) {
    super((context) => new ReferenceProgram(context, options), options);
    this.#traits = traits;
  }

  override endpoint(node: NodeId, via: AccessPath): Endpoint {
    return { send: (request) => this.#send(node, via, request) };
  }

  async #send(node: NodeId, via: AccessPath, request: EndpointRequest): Promise<EndpointResponse> {
    const { reports, follower, serviceMs, features = [] } = this.#traits;
    if (request.path === '/status') {
      const status = await this.#status(node, request);
      const fields = Object.fromEntries((reports ?? []).map((field) => [field, status[field]]));
      const leader = fields.role === 'leader' ? node : null;
      return json(200, { id: node, features, leader, ...(reports ? fields : { hasStatus: false }) });
    }
    if (request.method === 'POST') return json(405, { type: 'method-not-allowed' });
    if (follower !== undefined && (await this.#status(node, request)).role !== 'leader') {
      if (follower === 'silence') return this.#timeOut(request);
      return follower === 'error' ? json(500, { type: 'about:blank' }) : json(503, { type: 'not-leader' });
    }
    if (serviceMs !== undefined) {
      const nowMs = this.clock.nowNs() / 1e6;
      const doneMs = Math.max(nowMs, this.#busyUntilMs.get(node) ?? 0) + serviceMs;
      this.#busyUntilMs.set(node, doneMs);
      if (doneMs - nowMs > request.timeoutMs) return this.#timeOut(request);
      await this.clock.sleep(doneMs - nowMs);
    }
    return super.endpoint(node, via).send(request);
  }

  async #timeOut({ timeoutMs }: EndpointRequest): Promise<never> {
    await this.clock.sleep(timeoutMs);
    throw new EndpointError('timeout', 'no response');
  }

  async #status(node: NodeId, { timeoutMs }: EndpointRequest): Promise<Status> {
    const { body } = await super
      .endpoint(node, 'observer')
      .send({ method: 'GET', path: '/status', timeoutMs });
    return JSON.parse(body) as Status;
  }
}

function json(status: number, body: object): EndpointResponse {
  return {
    status,
    headers: { 'content-type': 'application/json', via: viaAdapter },
    body: JSON.stringify(body),
  };
}
