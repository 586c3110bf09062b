/** Decides which goroutines of one node the lines `stall` hold. */
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { Place } from './clocked-cluster.ts';

export class Stalls {
  /** Set while the lab itself asks for the node's state. */
  isSuspended = false;
  /** Whether a goroutine may be waiting for `resume`. */
  isHolding = false;
  #armed: { readonly line: ActionOf<'stall'>; readonly reached: Set<Place> }[] = [];
  readonly #held = new Set<Place>();
  readonly #reached = new Set<Place>();

  arm(line: ActionOf<'stall'>): void {
    this.#armed.push({ line, reached: new Set() });
  }

  /** Holds no further goroutines. Returns where it has held some since the last call. */
  disarm(): Place[] {
    const held = [...this.#held];
    this.#armed = [];
    this.#held.clear();
    return held;
  }

  /** Returns the places at which it could have held a goroutine since the last call, in the order of a stall's numbers. */
  takeReached(): Place[] {
    const reached = [...this.#reached];
    this.#reached.clear();
    return reached;
  }

  holds(place: Place): boolean {
    if (this.isSuspended) return false;
    this.#reached.add(place);
    for (const { line, reached } of this.#armed) {
      if (line.point !== place.kind) continue;
      reached.add(place);
      if (line.ordinal !== undefined && [...reached][line.ordinal - 1] !== place) continue;
      this.#held.add(place);
      this.isHolding = true;
      return true;
    }
    return false;
  }
}
