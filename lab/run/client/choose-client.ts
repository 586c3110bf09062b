import type { AdapterEndpoint } from '../../adapters/adapter-endpoint.ts';
import type { Endpoint } from '../../adapters/endpoint.ts';
import { AdapterClient } from './adapter-client.ts';
import { ContractClient } from './contract-client.ts';
import type { RequestGuard, StoreClient } from './store-client.ts';

/**
 * Returns the client for the node behind an endpoint. Only the type of `AdapterEndpoint` is imported, because a run in
 * the browser cannot load that module.
 * @param token authorizes the administrative requests of the contract
 */
export function storeClient(
  endpoint: Endpoint & Partial<Pick<AdapterEndpoint, 'store'>>,
  token = '',
  guard: RequestGuard = (send) => send(),
): StoreClient {
  return endpoint.store === undefined
    ? new ContractClient(endpoint, token, guard)
    : new AdapterClient(endpoint.store, guard);
}
