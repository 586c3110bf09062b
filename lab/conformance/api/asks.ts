/** The calls of the contract, as requests. The caller encodes the keys. */
import type { EndpointRequest } from '../../cluster/adapters/endpoint.ts';

/** A request as a check writes it: `json` becomes the body, with its content type. */
export interface Ask {
  readonly method: EndpointRequest['method'];
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly json?: unknown;
  readonly body?: string;
}

export const read = (key: string): Ask => ({ method: 'GET', path: `/registers/${key}` });

export const write = (key: string, value: unknown, headers: Ask['headers'] = {}): Ask => ({
  method: 'PUT',
  path: `/registers/${key}`,
  json: { value },
  headers,
});

export const cas = (key: string, from: unknown, to: unknown, headers: Ask['headers'] = {}): Ask => ({
  method: 'POST',
  path: `/registers/${key}/cas`,
  json: { from, to },
  headers,
});
