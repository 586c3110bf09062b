/** The requests and the successful responses of the node contract's register API. Only an adapter has `append`. */
import type { KeyRequest } from '../workload.ts';
import type { RegisterResult } from './requests.ts';

export interface HttpCall {
  readonly method: 'GET' | 'PUT' | 'POST';
  readonly path: string;
  /** JSON text. */
  readonly body?: string;
}

export function httpCall(request: KeyRequest): HttpCall {
  const path = `/registers/${encodeURIComponent(request.key)}`;
  switch (request.f) {
    case 'read':
      return { method: 'GET', path };
    case 'write':
      return { method: 'PUT', path, body: JSON.stringify({ value: request.value }) };
    case 'append':
      return { method: 'POST', path: `${path}/append`, body: JSON.stringify({ value: request.value }) };
    case 'cas':
      return {
        method: 'POST',
        path: `${path}/cas`,
        body: JSON.stringify({ from: request.from, to: request.to }),
      };
  }
}

/** Returns the result in the parsed body of a 2xx response, or what is wrong with that body. */
export function resultIn(request: KeyRequest, body: unknown): RegisterResult | { readonly problem: string } {
  const isObject = typeof body === 'object' && body !== null && !Array.isArray(body);
  const { value, swapped }: { readonly value?: unknown; readonly swapped?: unknown } = isObject ? body : {};
  const hasValue = typeof value === 'string' || value === null;
  switch (request.f) {
    case 'read':
      return hasValue ? { f: 'read', value } : { problem: 'expected {"value": string or null}' };
    case 'write':
    case 'append':
      return isObject ? { f: request.f, value: request.value } : { problem: 'expected a JSON object' };
    case 'cas':
      if (typeof swapped !== 'boolean' || (!hasValue && value !== undefined))
        return { problem: 'expected {"swapped": true} or {"swapped": false, "value": string or null}' };
      return { f: 'cas', value: { swapped, ...(!swapped && hasValue && { value }) } };
  }
}
