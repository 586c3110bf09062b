/**
 * Remembers the clerks' requests, so that a server can get some of them late.
 *
 * The course's network duplicates nothing. But a call can fail while its request still arrives, and the clerk then tries
 * again. If its retries are the same bytes, no server can tell a copy from such an earlier attempt. So only the requests of
 * such a clerk are copied.
 */
import type { ClerkRequest } from '../clocked-cluster.ts';
import { type ClerkCall, backgroundKey } from './clerk-call.ts';

interface Attempts {
  readonly first: ClerkRequest;
  count: number;
  areEqual: boolean;
}

export interface LateRequest {
  readonly call: ClerkCall;
  readonly request: ClerkRequest;
}

export class SentRequests {
  readonly #attempts = new Map<ClerkCall, Attempts>();
  readonly #seen = new WeakSet<ClerkRequest>();

  add(call: ClerkCall, request: ClerkRequest): void {
    if (this.#seen.has(request)) return;
    this.#seen.add(request);
    const attempts = this.#attempts.get(call) ?? { first: request, count: 0, areEqual: true };
    attempts.count += 1;
    attempts.areEqual &&= request.content === attempts.first.content;
    this.#attempts.set(call, attempts);
  }

  /** Returns the request of each clerk's last Get and last write that have returned, oldest first. */
  late(): LateRequest[] {
    const writes = [...this.#attempts].flatMap(([{ input }, attempts]) =>
      input.f === 'get' ? [] : attempts,
    );
    if (!writes.some(({ count }) => count > 1) || !writes.every(({ areEqual }) => areEqual)) return [];
    const candidates = [...this.#attempts]
      .filter(([call, { areEqual }]) => areEqual && mayArriveLate(call))
      .map(([call, { first }]) => ({ call, request: first }));
    const kindOf = ({ call }: LateRequest): string =>
      `${call.clerk} ${call.input.f === 'get' ? 'get' : 'write'}`;
    const last = new Map(candidates.map((each) => [kindOf(each), each]));
    return candidates.filter((each) => last.get(kindOf(each)) === each);
  }
}

/** After a failed attempt, a Put that was rejected would have returned `ErrMaybe`, which promises less. */
function mayArriveLate({ input, result }: ClerkCall): boolean {
  if (result === undefined || input.key === backgroundKey) return false;
  return input.f === 'get' || [undefined, 'OK', 'ErrMaybe'].includes(result.err);
}
