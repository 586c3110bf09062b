/** What a runner needs to know about the operations on registers, other than how to generate and check them. */
import type { Random } from '../random.ts';
import type { KeyRequest, RegisterRequest } from '../workload.ts';

/**
 * The result of a successful operation, as recorded in the history. For a compare-and-set that did not swap,
 * the register's current value is optional.
 */
export type RegisterResult =
  | { readonly f: 'read'; readonly value: string | null }
  | { readonly f: 'write'; readonly value: string }
  | { readonly f: 'append'; readonly value: string }
  | { readonly f: 'cas'; readonly value: { readonly swapped: boolean; readonly value?: string | null } };

/**
 * Without compare-and-set, the probability that a client reads after an unsuccessful operation. A write that was
 * lost in an outage shows only if its key is read before it is written again.
 */
const readAfterFailure = 0.75;

/** A write to a key that is never read. */
export const probe: RegisterRequest = { f: 'write', key: 'raft-lab-ready', value: 'yes' };

/** Returns `count` requests that are spread over the keys. The written values start with `prefix`. */
export function burst(
  f: 'read' | 'write',
  count: number,
  keys: readonly string[],
  prefix: string,
): RegisterRequest[] {
  return Array.from({ length: count }, (_, n) => {
    const key = keys[n % keys.length] ?? '';
    return f === 'read' ? { f, key } : { f, key, value: `${prefix}-${n}` };
  });
}

/**
 * Returns the request to send instead to a store that lacks compare-and-set.
 * @param hasFailed whether the client's previous operation was unsuccessful
 */
export function withoutCompareAndSet(
  request: RegisterRequest,
  hasFailed: boolean,
  random: Random,
): RegisterRequest {
  const reads = request.f === 'cas' || (hasFailed && random.chance(readAfterFailure));
  return reads ? { f: 'read', key: request.key } : request;
}

/** Whether every store with compare-and-set supports this one. Some lack only the comparison with a missing key. */
export function comparesWithValue(request: KeyRequest): boolean {
  return request.f === 'cas' && request.from !== null;
}

/** Returns the fields that the `invoke`, `fail` and `info` events of an operation share. */
export function invocation(request: KeyRequest) {
  switch (request.f) {
    case 'read':
      return { f: 'read', value: null } as const;
    case 'write':
      return { f: 'write', value: request.value } as const;
    case 'append':
      return { f: 'append', value: request.value } as const;
    case 'cas':
      return { f: 'cas', value: { from: request.from, to: request.to } } as const;
  }
}

/** Returns the value of the register after a successful operation. */
export function valueAfter(request: RegisterRequest, { f, value }: RegisterResult): string | null {
  if (f !== 'cas') return value;
  return request.f === 'cas' && value.swapped ? request.to : (value.value ?? null);
}
