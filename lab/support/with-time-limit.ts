/**
 * Returns a signal that aborts when `signal` does, or after `ms` at the latest.
 *
 * Returning `AbortSignal.any([signal, AbortSignal.timeout(ms)])` would be unreliable in Node 24. Unless the
 * combined signal has a listener, the expired timeout can be garbage collected before anything reads the
 * combined signal. The combined signal then never aborts, and neither do signals derived from it.
 */
export function withTimeLimit(signal: AbortSignal, ms: number): AbortSignal {
  if (signal.aborted) return signal;
  const limited = new AbortController();
  const combined = AbortSignal.any([signal, AbortSignal.timeout(ms)]);
  combined.addEventListener('abort', () => limited.abort(combined.reason), { once: true });
  return limited.signal;
}
