/**
 * Resolves with true when `work` is done, or with false if the signal aborts first. If `work` rejects after
 * the abort, its error is ignored.
 */
export async function isDoneBefore(signal: AbortSignal, work: Promise<unknown>): Promise<boolean> {
  const aborted = Promise.withResolvers<boolean>();
  const giveUp = (): void => aborted.resolve(false);
  signal.addEventListener('abort', giveUp);
  if (signal.aborted) giveUp();
  try {
    return await Promise.race([work.then(() => true), aborted.promise]);
  } finally {
    signal.removeEventListener('abort', giveUp);
  }
}
