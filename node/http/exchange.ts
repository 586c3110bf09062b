/** HTTP requests and responses as plain values, so that the routes do not depend on an HTTP server. */

export interface HttpRequest {
  readonly method: string;
  /** The raw path, still percent-encoded, without the query string. */
  readonly path: string;
  /** Header names are lowercase. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Empty if the request has no body. */
  readonly body: Uint8Array;
}

export interface HttpResponse {
  readonly status: number;
  /** Header names are lowercase. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Handles one route. `key` is the register name from the path, still percent-encoded, or empty if the route
 * has none.
 */
export type Handler = (request: HttpRequest, key: string) => HttpResponse | Promise<HttpResponse>;

/** The handlers of one path, by method. HEAD uses the GET handler. */
export type Route = Readonly<Record<string, Handler>>;

const jsonHeaders = { 'content-type': 'application/json; charset=utf-8' } as const;

export function json(value: unknown): HttpResponse {
  return { status: 200, headers: jsonHeaders, body: JSON.stringify(value) };
}
