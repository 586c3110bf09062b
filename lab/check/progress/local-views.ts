import type { ClientEvent, NodeId } from '../../formats/history/history.ts';
import { progressKey } from './rule.ts';

/** Follows the local reads of one progress check, which show whether a member catches up even if it has no status. */
export class LocalViews {
  readonly #written = new Set<string | null>();
  /** Whether the latest read at each node returned a value from before the check. A node may refuse reads. */
  readonly #isOld = new Map<NodeId, boolean>();

  /** Takes the events of the operations that began in the check. */
  see({ f, type, key, node, value }: ClientEvent): void {
    if (key !== progressKey) return;
    if (f === 'write') this.#written.add(value);
    if (f === 'read' && type !== 'invoke') this.#isOld.set(node, type === 'ok' && !this.#written.has(value));
  }

  /** Includes the members that have not responded yet. */
  outdated(members: readonly NodeId[]): NodeId[] {
    return members.filter((node) => this.#isOld.get(node) ?? true);
  }

  haveResponded(nodes: readonly NodeId[]): boolean {
    return nodes.every((node) => this.#isOld.has(node));
  }
}
