/**
 * Serves the HTTP API of `docs/reference/contract.md` from an `AdaptedStore`, for callers that send raw requests: the
 * checks of the API, the test cases and users' tests. A run calls the store itself.
 */
import type { KeyRequest } from '@raft-lab/workloads';
import type { Membership } from '../formats/history/history.ts';
import { AdaptedStore, type AdaptedNode } from './adapted-store.ts';
import type { Adapter } from './adapter.ts';
import {
  EndpointError,
  viaAdapter,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from './endpoint.ts';
import { problemOf, Refusal } from './refusal.ts';

export class AdapterEndpoint implements Endpoint {
  /** `storeClient` finds this field, and then never calls `send`. */
  readonly store: AdaptedStore;
  readonly #client: AdaptedNode['client'];

  constructor(adapter: Adapter, node: AdaptedNode) {
    this.store = new AdaptedStore(adapter, node);
    this.#client = node.client;
  }

  get origin(): string {
    return this.#client.origin;
  }

  async send(request: EndpointRequest): Promise<EndpointResponse> {
    try {
      return jsonResponse(200, (await this.#handle(request)) ?? {});
    } catch (error) {
      if (error instanceof EndpointError) throw error;
      const problem = problemOf(error);
      return jsonResponse(problem.status, problem);
    }
  }

  #handle({ method, path, body = '{}', timeoutMs }: EndpointRequest): Promise<unknown> {
    const { store } = this;
    const [, resource, encodedKey = '', action] = path.split('/');
    const fields = (): Record<string, string> => JSON.parse(body) as Record<string, string>;
    const perform = (request: KeyRequest): Promise<object> => store.perform(request, timeoutMs);
    const key = decodeURIComponent(encodedKey);
    switch (`${method} ${resource}${action === undefined ? '' : `/${action}`}`) {
      case 'GET status':
        return store.status(timeoutMs);
      case 'GET registers':
        return perform({ f: 'read', key });
      case 'PUT registers':
        return perform({ f: 'write', key, value: fields().value ?? '' });
      case 'POST registers/cas': {
        const { from = null, to = '' } = fields();
        return perform({ f: 'cas', key, from, to });
      }
      case 'POST registers/append':
        return perform({ f: 'append', key, value: fields().value ?? '' });
      case 'POST leader':
        return store.transfer(fields().to ?? '', timeoutMs);
      case 'POST snapshot':
        return store.snapshot(timeoutMs);
      case 'POST maintenance':
        return store.maintain(timeoutMs);
      case 'POST digest':
        return store.digest(timeoutMs);
      case 'GET membership':
        return store.membership(timeoutMs);
      case 'PUT membership':
        return store.changeMembership(JSON.parse(body) as Membership, timeoutMs);
    }
    const type = resource === 'registers' ? 'method-not-allowed' : 'unsupported';
    throw new Refusal(type, `the adapter does not support ${method} ${path}`);
  }
}

function jsonResponse(status: number, body: unknown): EndpointResponse {
  return {
    status,
    headers: { 'content-type': 'application/json', via: viaAdapter },
    body: JSON.stringify(body),
  };
}
