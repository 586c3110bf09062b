import { searchLoop, type Lanes, type Slot } from './search-loop.ts';

export interface RaceOptions {
  /** How many attempts run at once. By default, one. */
  readonly lanes?: Lanes | undefined;
  /** Cancels the running attempts, and prevents new ones. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Attempts the items in order, several at once, and returns the first result that is not undefined. Before it returns
 * or throws, it cancels the other attempts and waits for them, so that no node is left running.
 */
export async function race<Item, Result>(
  items: Iterable<Item>,
  attempt: (item: Item, cancelled: AbortSignal) => Promise<Result | undefined>,
  { lanes, signal }: RaceOptions,
): Promise<Result | undefined> {
  const run = (item: Item, { cancelled }: Slot): Promise<Result | undefined> =>
    attempt(item, signal === undefined ? cancelled : AbortSignal.any([cancelled, signal]));
  for await (const result of searchLoop(items, run, { lanes, signal, order: 'completion' }))
    if (result !== undefined) return result;
  return undefined;
}
