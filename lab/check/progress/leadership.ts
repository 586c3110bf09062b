import type { NodeId } from '../../formats/history/history.ts';
import type { StatusEvent } from './progress-state.ts';

/**
 * What the statuses of one progress check show about terms and leaders.
 *
 * Invariants: `term` never decreases, no key of `leaders` exceeds it, and an entry of `leaders` never changes.
 */
export class Leadership {
  /** The latest status of each node. */
  readonly statuses = new Map<NodeId, StatusEvent>();
  /** The first node that reported leading each term. */
  readonly leaders = new Map<number, NodeId>();
  /** The highest term of a voter or a leader, or -1 before their first status. */
  term = -1;

  /** The leader of `term`, as long as it reports that role. */
  get leader(): NodeId | undefined {
    const node = this.leaders.get(this.term);
    return node !== undefined && this.statuses.get(node)?.value.status.role === 'leader' ? node : undefined;
  }

  take(event: StatusEvent, isVoter: boolean): { readonly isNewTerm: boolean; readonly isNewLeader: boolean } {
    const { role, term } = event.value.status;
    const isNewTerm = term > this.term && (role === 'leader' || isVoter);
    const isNewLeader = role === 'leader' && !this.leaders.has(term);
    this.statuses.set(event.node, event);
    if (isNewTerm) this.term = term;
    if (isNewLeader) this.leaders.set(term, event.node);
    return { isNewTerm, isNewLeader };
  }
}
