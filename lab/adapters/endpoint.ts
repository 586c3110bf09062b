/**
 * A node's HTTP API, as used by the lab's clients and status polls. Each request ends in a response or an
 * `EndpointError`.
 */

export interface EndpointRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE' | 'PATCH' | 'HEAD';
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The request body, which is sent unchanged. The caller must set `content-type: application/json`. */
  readonly body?: string;
  /** The request fails with `timeout` if the complete response has not arrived within this time. */
  readonly timeoutMs: number;
}

export interface EndpointResponse {
  readonly status: number;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Certificates and keys are in PEM format. */
export interface TlsOptions {
  /** The authority that must have signed a node's certificate. Without it, any certificate is accepted. */
  readonly ca?: string | undefined;
  /** The client certificate and its key. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** The server name to send in the handshake (SNI), and as `Host`. */
  readonly servername?: string | undefined;
}

/** Sends each request at most once. It never retries, not even a request with an idempotency key. */
export interface Endpoint {
  /** The base URL, such as `http://127.0.0.1:8080`. Undefined in the simulator, which has no real network. */
  readonly origin?: string;
  send(request: EndpointRequest): Promise<EndpointResponse>;
}

/**
 * `not-sent`: no connection was established, so the node cannot have received the request. `closed` and
 * `timeout`: the node may have received it.
 */
export type EndpointErrorCode = 'not-sent' | 'closed' | 'timeout';

export class EndpointError extends Error {
  override readonly name = 'EndpointError';
  readonly code: EndpointErrorCode;

  constructor(code: EndpointErrorCode, message: string) {
    // Injected faults make these errors common. Callers use only the code and the message, and capturing a
    // stack trace is slow.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
    this.code = code;
  }
}

/** The `Via` header of a response that an adapter has produced. */
export const viaAdapter = '1.1 adapter';
