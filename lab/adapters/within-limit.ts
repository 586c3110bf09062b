import { clearTimeout, setTimeout } from 'node:timers';
import type { NodeHandle } from './adapter.ts';
import { EndpointError } from './endpoint.ts';

/** Rejects when the request's time is up, because an adapter's own client may wait for longer. */
export function withinLimit<T>(
  { id, leftMs }: Pick<NodeHandle, 'id' | 'leftMs'>,
  call: Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => reject(new EndpointError('timeout', `${id}: the request timed out`)),
      leftMs,
    );
    const stop = (): void => clearTimeout(timer);
    // An adapter in JavaScript may return its result without a promise.
    const result = Promise.resolve(call);
    result.then(stop, stop);
    result.then(resolve, reject);
  });
}
