import type { NodeMoment, RoleSpan } from './moment.ts';

/**
 * Records each node's process state, role and term as a series of time intervals. A new interval starts
 * whenever one of the three changes.
 */
export class RoleSpans {
  readonly #all: RoleSpan[] = [];

  take(node: string, { state, role, term }: Pick<NodeMoment, 'state' | 'role' | 'term'>, atNs: number): void {
    const at = this.#all.findLastIndex((span) => span.node === node);
    const before = this.#all[at];
    if (before?.state === state && before.role === role && before.term === term) return;
    if (before !== undefined) this.#all[at] = { ...before, toNs: atNs };
    this.#all.push({ node, fromNs: atNs, toNs: Infinity, state, role, term });
  }

  between(fromNs: number, toNs: number): readonly RoleSpan[] {
    return this.#all.filter((span) => span.toNs > fromNs && span.fromNs < toNs);
  }
}
