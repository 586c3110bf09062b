/**
 * Writes that no later write hides. A store with `append` gets appends. One with local reads and without `append` gets
 * keys of their own, because only the final reads can show that it has lost a write.
 */
import { Appends, forkSeed, seededRandom, type KeyRequest, type Random } from '@raft-lab/workloads';
import { ownKeyPrefix } from '../../formats/history/operations.ts';
import type { RunContext } from '../run-context.ts';

/** The share of the requests to the contended registers that is replaced. The others still contend. */
const shares = { write: 1 / 2, read: 1 / 4 };
/** Each of these keys is read through every voter. */
const onceKeysMax = 1_000;

export class LastingWrites {
  readonly onceKeys: string[] = [];
  readonly #appends: Appends | undefined;
  readonly #hasOnceKeys: boolean;
  readonly #random: Random;

  constructor({ cluster, guarantees, plan }: RunContext) {
    const isOwnWorkload = plan.workload.name === 'custom';
    this.#appends = cluster.hasAppend === true && !isOwnWorkload ? new Appends() : undefined;
    // The workload `mixed` has such keys itself.
    this.#hasOnceKeys = guarantees.localReads !== 'none' && plan.workload.name === 'registers';
    this.#random = seededRandom(forkSeed(plan.seed, 'lasting-writes'));
  }

  get lists(): readonly string[] {
    return this.#appends?.keys ?? [];
  }

  nextAppend(): KeyRequest | undefined {
    return this.#appends?.next();
  }

  /** Returns the request to send for one to a contended register. */
  vary(request: KeyRequest): KeyRequest {
    if (request.f === 'read') {
      const key = this.lists.at(-1);
      return key !== undefined && this.#random.chance(shares.read) ? { f: 'read', key } : request;
    }
    const hasRoom = this.#hasOnceKeys && this.onceKeys.length < onceKeysMax;
    if (request.f !== 'write' || !(hasRoom || this.#appends) || !this.#random.chance(shares.write))
      return request;
    if (this.#appends !== undefined) return this.#appends.next();
    const key = `${ownKeyPrefix}once-${this.onceKeys.length}`;
    this.onceKeys.push(key);
    return { ...request, key };
  }
}
