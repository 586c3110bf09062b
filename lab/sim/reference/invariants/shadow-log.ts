/**
 * A copy of a node's log, rebuilt from the node's disk writes. It lets the invariant checks read the log
 * without access to the node's internals.
 */
import type { AppendEffect } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { RecoveredState } from '@raft-lab/node/core/state.ts';
import { TermLog } from '../../../check/invariants/term-log.ts';

export class ShadowLog extends TermLog {
  constructor({ base, entries }: Pick<RecoveredState, 'base' | 'entries'>) {
    super(base);
    this.#push(entries);
  }

  /**
   * Applies one of the node's disk writes to this copy. Returns the number of entries that the write
   * truncated.
   */
  take({ base, truncateFrom, entries }: Pick<AppendEffect, 'base' | 'truncateFrom' | 'entries'>): number {
    const isInstalled = base !== null && this.termAt(base.position.index) !== base.position.term;
    if (isInstalled) this.restore(base.position);
    const before = this.lastIndex;
    if (!isInstalled && truncateFrom !== null) this.truncate(truncateFrom);
    const truncated = before - this.lastIndex;
    this.#push(entries);
    return truncated;
  }

  #push(entries: readonly Entry[]): void {
    for (const { term } of entries) this.append(term);
  }
}
