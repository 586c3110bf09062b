import type { NodeMoment, Standing } from './moment.ts';

/** The state, role and term of each node over time. A standing ends when one of them changes. */
export class Standings {
  readonly #all: Standing[] = [];

  take(node: string, { state, role, term }: Pick<NodeMoment, 'state' | 'role' | 'term'>, atNs: number): void {
    const at = this.#all.findLastIndex((one) => one.node === node);
    const before = this.#all[at];
    if (before?.state === state && before.role === role && before.term === term) return;
    if (before !== undefined) this.#all[at] = { ...before, toNs: atNs };
    this.#all.push({ node, fromNs: atNs, toNs: Infinity, state, role, term });
  }

  between(fromNs: number, toNs: number): readonly Standing[] {
    return this.#all.filter((one) => one.toNs > fromNs && one.fromNs < toNs);
  }
}
