/** Locks, one per key. Ownership is checked if each acquire and release names its owner. */
import type { Model } from '../model.ts';

export interface MutexInput {
  readonly f: 'acquire' | 'release';
  readonly key: string;
  /** Only this owner may release the lock. Without an owner, any client may. */
  readonly owner?: string;
}

/**
 * The output of an acquire or release, which is always `{}`. If the operation did not succeed, record it with
 * the outcome `fail`.
 */
export type MutexOutput = object;

/** The owner's name, `true` for an anonymous owner, or `false` if the lock is free. */
type Holder = string | boolean;

export function mutex(): Model<Holder, MutexInput, MutexOutput> {
  return {
    name: 'mutex',
    knows: ['acquire', 'release'],
    init: () => false,
    partition: (input) => input.key,
    step: (holder, { f, owner = true }) => {
      if (f === 'acquire') return holder === false ? owner : undefined;
      return holder === owner ? false : undefined;
    },
    describeOperation: ({ f, owner }) => (owner === undefined ? f : `${f} by ${owner}`),
    describeState: (holder) =>
      holder === false ? 'free' : `held by ${holder === true ? 'an anonymous owner' : holder}`,
  };
}
