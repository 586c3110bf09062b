/**
 * Returns a signal that aborts when `signal` does, or after `ms` at the latest. `AbortSignal.any` alone is not enough:
 * in Node 24, a combined signal without listeners never aborts if the expired timeout is garbage collected before the
 * signal is read. The same goes for signals that are combined from it.
 */
export function withTimeLimit(signal: AbortSignal, ms: number): AbortSignal {
  if (signal.aborted) return signal;
  const limited = new AbortController();
  const combined = AbortSignal.any([signal, AbortSignal.timeout(ms)]);
  combined.addEventListener('abort', () => limited.abort(combined.reason), { once: true });
  return limited.signal;
}
