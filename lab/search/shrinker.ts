/** Delta debugging, for runs that repeat. Its callers say what a candidate is, how it runs, and which smaller ones are worth trying. */
import { race, type RaceOptions } from './race.ts';

/**
 * Runs a candidate. If it has the failure, resolves with the candidate, which may be cut to the part that ran. Must
 * resolve promptly once `cancelled` is aborted.
 */
export type TryCandidate<Candidate> = (
  candidate: Candidate,
  cancelled: AbortSignal,
) => Promise<Candidate | undefined>;

export interface ShrinkerOptions<Candidate> extends RaceOptions {
  /** Ends the shrinking. With one lane, a budget of runs or of work gives the same result on every machine. */
  readonly isSpent?: (tried: number) => boolean;
  /** How often a candidate must fail to be adopted. In real time, once would favour flaky candidates. */
  readonly failuresInARow?: number;
  /** What makes two candidates equal, as JSON. A rejected candidate does not run again. */
  readonly keyOf?: (candidate: Candidate) => unknown;
}

export class Shrinker<Candidate> {
  /** The candidates that have replaced the first, the smallest first. */
  readonly adopted: Candidate[] = [];
  /** Whether the budget or the signal has kept a candidate from running to its end. */
  wasStopped = false;
  readonly #first: Candidate;
  readonly #attempt: TryCandidate<Candidate>;
  readonly #options: ShrinkerOptions<Candidate>;
  readonly #rejected = new Set<string>();
  #tried = 0;

  constructor(first: Candidate, attempt: TryCandidate<Candidate>, options: ShrinkerOptions<Candidate> = {}) {
    this.#first = first;
    this.#attempt = attempt;
    this.#options = options;
  }

  get smallest(): Candidate {
    return this.adopted[0] ?? this.#first;
  }

  /** Races the candidates, and adopts the first that fails. Returns whether there was one. */
  async adoptFirst(candidates: Iterable<Candidate | undefined>): Promise<boolean> {
    return (await this.#race(candidates, (candidate) => candidate)) !== undefined;
  }

  /** Adopts variants for as long as one fails. Each must be simpler than its original, so that this ends. */
  async simplify(variantsOf: (candidate: Candidate) => Iterable<Candidate | undefined>): Promise<void> {
    while (await this.adoptFirst(variantsOf(this.smallest)));
  }

  /**
   * Delta debugging: removes halves of the items, then quarters and so on, until no single item can be removed.
   * @param withItems returns undefined if the items make no valid candidate
   */
  async removeChunks<Item>(
    itemsOf: (candidate: Candidate) => readonly Item[],
    withItems: (items: readonly Item[], candidate: Candidate) => Candidate | undefined,
  ): Promise<void> {
    let removed: Chunk | undefined;
    do {
      const { smallest } = this;
      const items = itemsOf(smallest);
      removed = await this.#race(chunksAfter(removed, items.length), ({ end, size }) =>
        withItems([...items.slice(0, Math.max(0, end - size)), ...items.slice(end)], smallest),
      );
    } while (removed !== undefined);
  }

  /** Returns the change whose candidate was adopted. */
  async #race<Change>(
    changes: Iterable<Change>,
    candidateOf: (change: Change) => Candidate | undefined,
  ): Promise<Change | undefined> {
    const winner = await race(
      this.#untried(changes, candidateOf),
      async ({ change, candidate, key }, cancelled) => {
        const failing = await this.#failsRepeatedly(candidate, cancelled);
        if (failing !== undefined) return { change, failing };
        if (!cancelled.aborted) this.#rejected.add(key);
        return undefined;
      },
      this.#options,
    );
    this.wasStopped ||= this.#options.signal?.aborted === true;
    if (winner !== undefined) this.adopted.unshift(winner.failing);
    return winner?.change;
  }

  *#untried<Change>(
    changes: Iterable<Change>,
    candidateOf: (change: Change) => Candidate | undefined,
  ): Generator<{ readonly change: Change; readonly candidate: Candidate; readonly key: string }> {
    const { keyOf = (candidate: Candidate): unknown => candidate, isSpent } = this.#options;
    const seen = new Set([JSON.stringify(keyOf(this.smallest))]);
    for (const change of changes) {
      const candidate = candidateOf(change);
      if (candidate === undefined) continue;
      const key = JSON.stringify(keyOf(candidate));
      if (seen.has(key) || this.#rejected.has(key)) continue;
      this.wasStopped ||= isSpent?.(this.#tried) === true;
      if (this.wasStopped) return;
      seen.add(key);
      this.#tried += 1;
      yield { change, candidate, key };
    }
  }

  async #failsRepeatedly(candidate: Candidate, cancelled: AbortSignal): Promise<Candidate | undefined> {
    let failing: Candidate | undefined = candidate;
    for (let left = this.#options.failuresInARow ?? 1; left > 0 && failing !== undefined; left -= 1)
      failing = await this.#attempt(failing, cancelled);
    return failing;
  }
}

/** Up to `size` items before the position `end`. */
interface Chunk {
  readonly size: number;
  readonly end: number;
}

/**
 * Yields the rest of the pass that has removed a chunk, and then all finer passes, so that no lane is idle. Later items
 * go first. A removal can make another item unnecessary, so a whole pass over single items always follows it.
 * Grades depend on this order.
 */
function* chunksAfter(removed: Chunk | undefined, length: number): Generator<Chunk> {
  function* pass(size: number, from: number): Generator<Chunk> {
    for (let end = Math.min(from, length); end > 0; end -= size) yield { size, end };
  }
  if (removed !== undefined) yield* pass(removed.size, removed.end - removed.size);
  let size = Math.min(removed?.size ?? length, length);
  do {
    size = Math.ceil(size / 2);
    yield* pass(size, length);
  } while (size > 1);
}

/** Returns a shrinker for a list whose runs say only whether it fails. */
export function listShrinker<Item>(
  items: readonly Item[],
  fails: (items: readonly Item[]) => Promise<boolean>,
  options?: ShrinkerOptions<readonly Item[]>,
): Shrinker<readonly Item[]> {
  return new Shrinker(items, async (rest) => ((await fails(rest)) ? rest : undefined), options);
}

/** Returns the items that a failure needs. */
export async function shrinkList<Item>(
  ...args: Parameters<typeof listShrinker<Item>>
): Promise<readonly Item[]> {
  const shrinker = listShrinker(...args);
  await shrinker.removeChunks(
    (items) => items,
    (rest) => rest,
  );
  return shrinker.smallest;
}
