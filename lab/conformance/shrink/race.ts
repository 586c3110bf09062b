interface RaceOptions {
  /** The maximum number of attempts in parallel. */
  readonly concurrency: number;
  /** Aborting this signal cancels the running attempts, and prevents new ones from starting. */
  readonly signal?: AbortSignal;
}

/**
 * Calls `attempt` for the items in order, several in parallel, and returns the first result that is not
 * undefined. Before returning, cancels the other attempts and waits for them, so that no node process is left
 * running. If any attempt throws, even a cancelled one, the rest are cancelled and the error is rethrown.
 */
export async function race<Item, Result>(
  items: Iterable<Item>,
  attempt: (item: Item, cancelled: AbortSignal) => Promise<Result | undefined>,
  { concurrency, signal }: RaceOptions,
): Promise<Result | undefined> {
  const queue = [...items];
  const finished = new AbortController();
  const cancelled = AbortSignal.any([finished.signal, ...(signal === undefined ? [] : [signal])]);
  const results: Result[] = [];
  const errors: unknown[] = [];
  const work = async (): Promise<void> => {
    for (let item = queue.shift(); item !== undefined && !cancelled.aborted; item = queue.shift()) {
      try {
        const result = await attempt(item, cancelled);
        if (result === undefined) continue;
        results.push(result);
      } catch (error) {
        errors.push(error);
      }
      finished.abort();
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  if (errors.length > 0) throw errors[0];
  return results[0];
}
