/** Error responses as `application/problem+json` (RFC 9457). Clients may rely on the status and the type. */
import type { HttpResponse } from './exchange.ts';

/**
 * The HTTP status of each problem type. A 4xx or 503 status guarantees that the request had no effect and
 * never will.
 */
const statuses = {
  'bad-request': 400,
  unauthorized: 401,
  'not-found': 404,
  'method-not-allowed': 405,
  'change-in-progress': 409,
  'stale-configuration': 412,
  'too-large': 413,
  'unsupported-media-type': 415,
  'precondition-required': 428,
  unsupported: 501,
  'not-leader': 503,
  'no-leader': 503,
  'out-of-space': 503,
  maybe: 504,
  internal: 500,
} as const;

interface ProblemOptions {
  readonly headers?: Readonly<Record<string, string>>;
  /** Additional members of the response body. */
  readonly extensions?: Readonly<Record<string, unknown>>;
}

/** Thrown by a route to send an error response. */
export class Problem extends Error {
  override readonly name = 'Problem';
  readonly response: HttpResponse;

  /** @param detail states what was expected, what was received, and what to do next. */
  constructor(type: keyof typeof statuses, detail: string, { headers, extensions }: ProblemOptions = {}) {
    // A problem is an expected outcome. Nobody reads its stack trace, and capturing one is slow.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(detail);
    Error.stackTraceLimit = stackTraceLimit;
    const status = statuses[type];
    const title = type.charAt(0).toUpperCase() + type.slice(1).replaceAll('-', ' ');
    this.response = {
      status,
      headers: { ...headers, 'content-type': 'application/problem+json' },
      body: JSON.stringify({ type, title, status, detail, ...extensions }),
    };
  }
}
