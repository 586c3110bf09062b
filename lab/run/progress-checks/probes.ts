import type { ProgressCheck } from '../../check/progress/progress-check.ts';
import type { Goal } from '../../check/progress/progress-state.ts';
import { progressKey } from '../../check/progress/rule.ts';
import type { NodeId } from '../../formats/history/history.ts';

/** Each function sends one request, and records it. */
export interface ProbeSender {
  readonly write: (node: NodeId, value: string) => Promise<unknown>;
  readonly read: (node: NodeId, key: string | undefined) => Promise<unknown>;
  readonly change: ((node: NodeId) => Promise<unknown>) | undefined;
}

/** Every write of unknown outcome makes the history harder to check, so most attempts go only to the leader. */
const attemptsPerBroadcast = 4;
/** While local reads are behind, a write follows this many rounds of them. */
const roundsPerWrite = 8;

/** The requests of one progress check. A node has at most one open, so they are no load. */
export class Probes {
  readonly #sender: ProbeSender;
  readonly #fail: (error: unknown) => void;
  readonly #open = new Map<NodeId, Promise<unknown>>();
  #attempts = 0;
  #rounds = 0;

  constructor(sender: ProbeSender, fail: (error: unknown) => void) {
    this.#sender = sender;
    this.#fail = fail;
  }

  /** Sends the request that the check is waiting for, if it waits for one. */
  send(check: ProgressCheck): void {
    const { goal, outdated } = check;
    if (goal !== 'visibility') {
      this.#request(goal, check);
      return;
    }
    // Some followers learn of a commit only with the next entry.
    if ((this.#rounds += 1) % roundsPerWrite === 0) this.#request('write', check);
    for (const node of outdated) this.#start(node, () => this.#sender.read(node, progressKey));
  }

  #request(goal: Goal, { leader, demand, start, servers }: ProgressCheck): void {
    const sender = this.#sender;
    if (goal !== 'read' && goal !== 'write' && goal !== 'change') return;
    if (goal === 'change' && this.#open.size > 0) return;
    this.#attempts += 1;
    const one = leader ?? servers[this.#attempts % servers.length];
    const isBroadcast = goal !== 'change' && this.#attempts % attemptsPerBroadcast === 0;
    for (const node of servers) {
      if (node !== one && !isBroadcast) continue;
      const request = {
        write: () => sender.write(node, `progress-${start.index}-${node}-${this.#attempts}`),
        read: () => sender.read(node, demand.key),
        change: () => Promise.resolve(sender.change?.(node)),
      }[goal];
      this.#start(node, request);
    }
  }

  #start(node: NodeId, request: () => Promise<unknown>): void {
    if (this.#open.has(node)) return;
    this.#open.set(
      node,
      request().then(() => this.#open.delete(node), this.#fail),
    );
  }

  async ended(): Promise<void> {
    await Promise.all(this.#open.values());
  }
}
