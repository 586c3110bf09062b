import { clearTimeout, setTimeout } from 'node:timers';
import type { NodeHandle } from './adapter.ts';
import { EndpointError } from './endpoint.ts';

/** Rejects when the request's time is up, because an adapter's own client may wait for longer. */
export async function withinLimit<T>(
  { id, leftMs }: Pick<NodeHandle, 'id' | 'leftMs'>,
  call: Promise<T>,
): Promise<T> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(
    () => late.reject(new EndpointError('timeout', `${id}: the request timed out`)),
    leftMs,
  );
  return Promise.race([call, late.promise]).finally(() => clearTimeout(timer));
}
