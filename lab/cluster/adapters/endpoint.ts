/**
 * One node's HTTP side as clients and observers see it: a request goes in, an answer or an `EndpointError`
 * comes out.
 */

export interface EndpointRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE' | 'PATCH' | 'HEAD';
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as it is; `content-type: application/json` is the caller's to set. */
  readonly body?: string;
  /** After this long without a whole answer the endpoint gives up with `timeout`. */
  readonly timeoutMs: number;
}

export interface EndpointResponse {
  readonly status: number;
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Sends each request once. It never retries, also with an idempotency key. */
export interface Endpoint {
  /** The address, such as `http://127.0.0.1:8080`; undefined without a network. */
  readonly origin?: string;
  send(request: EndpointRequest): Promise<EndpointResponse>;
}

/**
 * `not-sent`: no connection was made, so the node cannot have seen the request. `closed`, `timeout`: it may
 * have.
 */
export type EndpointErrorCode = 'not-sent' | 'closed' | 'timeout';

export class EndpointError extends Error {
  override readonly name = 'EndpointError';
  readonly code: EndpointErrorCode;

  constructor(code: EndpointErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
