/**
 * A correct leader may serve reads from a lease, which would outlast its term on a clock that stands still. So before a
 * read, each leader's clock makes up for the time that it has lost against any other. No lease can then explain a stale
 * read that could not also happen with real clocks.
 */
import { nsPerMs } from '../world/virtual-time.ts';

interface Clocked {
  readonly clock: { nowNs(): number };
}

export class ClockLags<Node extends Clocked> {
  readonly #nodes: readonly Node[];
  #sampledNs: number[];
  /** For each two nodes, the most by which the first's clock has advanced less than the second's, over any time until now. */
  #lagsNs: number[][];

  constructor(nodes: readonly Node[]) {
    this.#nodes = nodes;
    this.#sampledNs = nodes.map(({ clock }) => clock.nowNs());
    this.#lagsNs = nodes.map(() => nodes.map(() => 0));
  }

  /** Call it at least once in each tick. */
  sample(): void {
    const nowNs = this.#nodes.map(({ clock }) => clock.nowNs());
    const passedNs = nowNs.map((ns, at) => ns - (this.#sampledNs[at] ?? 0));
    this.#sampledNs = nowNs;
    this.#lagsNs = this.#lagsNs.map((lags, own) =>
      lags.map((ns, other) => Math.max(0, ns + (passedNs[other] ?? 0) - (passedNs[own] ?? 0))),
    );
  }

  lagMs(node: Node): number {
    this.sample();
    return Math.max(...(this.#lagsNs[this.#nodes.indexOf(node)] ?? [])) / nsPerMs;
  }
}
