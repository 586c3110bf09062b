/** A node's log as its effects tell it, so that the laws need not look into the node. */
import type { AppendEffect } from '@raft-lab/node/core/effects.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { RecoveredState } from '@raft-lab/node/core/state.ts';
import { TermLog } from '../../check/invariants/term-log.ts';

export class ShadowLog extends TermLog {
  constructor({ base, entries }: Pick<RecoveredState, 'base' | 'entries'>) {
    super(base);
    this.#push(entries);
  }

  /** Follows a write; returns how many entries it cut off the end. */
  take({ base, truncateFrom, entries }: Pick<AppendEffect, 'base' | 'truncateFrom' | 'entries'>): number {
    const isInstalled = base !== null && this.termAt(base.position.index) !== base.position.term;
    if (isInstalled) this.restore(base.position);
    const before = this.lastIndex;
    if (!isInstalled && truncateFrom !== null) this.truncate(truncateFrom);
    const cut = before - this.lastIndex;
    this.#push(entries);
    return cut;
  }

  #push(entries: readonly Entry[]): void {
    for (const { term } of entries) this.append(term);
  }
}
