/** Builders for the register requests of the contract. The caller percent-encodes the keys. */
import type { EndpointRequest } from '../../adapters/endpoint.ts';

/** An HTTP request of a check. If `json` is set, it is sent as the body with the JSON content type. */
export interface ApiRequest {
  readonly method: EndpointRequest['method'];
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly json?: unknown;
  readonly body?: string;
}

export const read = (key: string): ApiRequest => ({ method: 'GET', path: `/registers/${key}` });

export const write = (key: string, value: unknown, headers: ApiRequest['headers'] = {}): ApiRequest => ({
  method: 'PUT',
  path: `/registers/${key}`,
  json: { value },
  headers,
});

export const cas = (
  key: string,
  from: unknown,
  to: unknown,
  headers: ApiRequest['headers'] = {},
): ApiRequest => ({
  method: 'POST',
  path: `/registers/${key}/cas`,
  json: { from, to },
  headers,
});
