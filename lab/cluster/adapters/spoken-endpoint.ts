/** Answers the calls of the contract for a node that has an API of its own, by asking it through its adapter. */
import type { Feature } from '../../formats/history/features.ts';
import type { Membership, Status, NodeId } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { isReadable } from '../protocols/wire-for.ts';
import type { Adapter, NodeHandle, OwnStatus } from './adapter.ts';
import { EndpointError, type Endpoint, type EndpointResponse, type EndpointRequest } from './endpoint.ts';
import type { Joins } from './joins.ts';
import { KeptTerm } from './kept-term.ts';
import { statusOfProblem } from './problem-types.ts';
import { Refusal } from './refusal.ts';

export interface SpokenNode {
  readonly id: NodeId;
  readonly token: string;
  /** The ways to the two ports at which the node listens. */
  readonly client: Endpoint & { readonly origin: string };
  readonly peer: Endpoint;
  /** Undefined for a system whose configuration stays. */
  readonly joins: Joins | undefined;
  /** Whether the lab plays all other nodes. */
  readonly isAlone?: boolean;
}

export class SpokenEndpoint implements Endpoint {
  readonly #adapter: Adapter;
  readonly #node: SpokenNode;
  readonly #keptTerm = new KeptTerm();
  #term = 0;
  #timesJoined = 0;
  /** A node that joins with an empty disk has the term of the others only a moment later. */
  #termAtLeast = 0;

  constructor(adapter: Adapter, node: SpokenNode) {
    this.#adapter = adapter;
    this.#node = node;
  }

  get origin(): string {
    return this.#node.client.origin;
  }

  async send(request: EndpointRequest): Promise<EndpointResponse> {
    const late = Promise.withResolvers<never>();
    const timer = setTimeout(
      () => late.reject(new EndpointError('timeout', `${this.#node.id}: no answer in time`)),
      request.timeoutMs,
    );
    try {
      const answer = this.#answer(request, askedNode(this.#node, request.timeoutMs));
      return answerOf(200, await Promise.race([answer, late.promise]));
    } catch (error) {
      if (error instanceof EndpointError) throw error;
      // After other errors the request may have taken effect.
      if (!(error instanceof Refusal)) return problem(500, 'about:blank', messageOf(error));
      return problem(statusOfProblem[error.type], error.type, error.message, error.leader);
    } finally {
      clearTimeout(timer);
    }
  }

  async #answer({ method, path, body = '{}' }: EndpointRequest, asked: NodeHandle): Promise<object> {
    const adapter = this.#adapter;
    const { joins } = this.#node;
    const [, room, key = '', action] = path.split('/');
    const fields = (): Record<string, string> => JSON.parse(body) as Record<string, string>;
    switch (`${method} ${room}${action === undefined ? '' : `/${action}`}`) {
      case 'GET status':
        return this.#status(asked);
      case 'GET registers':
        return { value: await adapter.read(asked, decodeURIComponent(key)) };
      case 'PUT registers':
        await adapter.write(asked, decodeURIComponent(key), fields().value ?? '');
        return {};
      case 'POST registers/cas': {
        const { from = null, to = '' } = fields();
        const done = await adapter.compareAndSet(asked, decodeURIComponent(key), from, to);
        return typeof done === 'boolean' ? { swapped: done } : { swapped: false, value: done.found };
      }
      case 'POST leader':
        if (adapter.transfer === undefined) break;
        await adapter.transfer(asked, fields().to ?? '');
        return {};
      case 'POST snapshot':
        if (adapter.snapshot === undefined) break;
        await adapter.snapshot(asked);
        return {};
      case 'GET membership':
        if (joins !== undefined) return joins.configuration(asked);
        break;
      case 'PUT membership':
        if (joins !== undefined) return joins.change(asked, JSON.parse(body) as Membership);
        break;
    }
    throw new Refusal('unsupported', `this system has no call for ${method} ${path}`);
  }

  async #status(asked: NodeHandle): Promise<Status> {
    const { id, joins, isAlone } = this.#node;
    const can = (feature: Feature, call: 'transfer' | 'snapshot' | 'wire'): Feature[] =>
      this.#adapter[call] === undefined ? [] : [feature];
    const features = [
      ...(joins === undefined ? [] : (['membership'] as const)),
      ...can('transfer', 'transfer'),
      ...(isAlone === true || isReadable(this.#adapter.wire) ? can('rpc', 'wire') : []),
    ];
    const isOutside = joins?.isOutside(id) === true;
    // Before the node is asked, since the answer may be one of its earlier disk.
    const timesJoined = joins?.timesJoined(id) ?? 0;
    const idle: OwnStatus = { role: 'idle', leader: null };
    const telling = isOutside ? Promise.resolve(idle) : this.#adapter.status(asked);
    // A node that nobody hears may not list its members, and the questions ask for them apart.
    const standing = isAlone === true ? undefined : joins?.standing(asked, telling);
    const [own, configuration] = await Promise.all([telling, standing]);
    if (timesJoined > this.#timesJoined) this.#termAtLeast = this.#term;
    this.#timesJoined = timesJoined;
    const kept = this.#keptTerm.after(own);
    this.#term = Math.max(kept, this.#termAtLeast);
    if (own.term !== undefined && kept >= this.#termAtLeast) this.#termAtLeast = 0;
    // Name no leader with an older term: the node follows that leader in the term that it has in memory.
    const leader = own.term === undefined || own.term === this.#term ? own.leader : null;
    // Without its place the lab cannot tell whether a snapshot was taken.
    if (isAlone === true || own.snapshotIndex !== undefined) features.push(...can('snapshot', 'snapshot'));
    return { id, features, ...own, leader, term: this.#term, ...configuration };
  }
}

/** One request on its way through an adapter, which may take several calls. */
function askedNode({ id, token, client, peer }: SpokenNode, timeoutMs: number): NodeHandle {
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
    async http(method, path, body, { headers = {}, port = 'client', withinMs = Infinity } = {}) {
      const isJson = body !== undefined && typeof body !== 'string';
      try {
        const answer = await { client, peer }[port].send({
          ...{ method, path, timeoutMs: Math.min(withinMs, this.leftMs) },
          headers: { ...(isJson && { 'content-type': 'application/json' }), ...headers },
          ...(body !== undefined && { body: isJson ? JSON.stringify(body) : body }),
        });
        hasSent = true;
        return { ...answer, json: parseJson(answer.body) };
      } catch (error) {
        // An earlier call of the same request may have taken effect.
        if (error instanceof EndpointError && error.code === 'not-sent' && hasSent)
          throw new EndpointError('closed', error.message);
        throw error;
      }
    },
  };
}

function answerOf(status: number, body: object): EndpointResponse {
  return { status, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
}

function problem(status: number, type: string, title: string, leader?: NodeId): EndpointResponse {
  return answerOf(status, { type, title, status, ...(leader !== undefined && { leader }) });
}
