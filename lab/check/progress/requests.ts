import type { ClientEvent, NodeId } from '../../formats/history/history.ts';
import type { Goal } from './progress-state.ts';

/** What has become of the requests of one progress check. */
export class Requests {
  /** When each kind of request first succeeded. A new term can discard the write. */
  readonly servedNs = new Map<Goal, number>();
  /** The nodes that have failed the awaited request since the majority last advanced. */
  readonly failing = new Set<NodeId>();
  /** The processes whose open operation began in the check. */
  readonly #open = new Set<number>();

  /** Returns whether the event's operation began in the check. An older one says nothing about the present. */
  admit({ type, process }: ClientEvent): boolean {
    if (type !== 'invoke') return this.#open.delete(process);
    this.#open.add(process);
    return true;
  }
}
