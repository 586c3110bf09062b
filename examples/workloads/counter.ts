import type { Workload } from 'raft-lab/jest';

/** Clients increment one counter with compare-and-set. */
export const workload: Workload = {
  name: 'counter',
  start() {
    let seen: string | null = null;
    return {
      next: (client) =>
        client % 2 === 0
          ? { f: 'read', key: 'counter' }
          : { f: 'cas', key: 'counter', from: seen, to: String(Number(seen) + 1) },
      completed({ key }, completion) {
        if (key === 'counter' && completion.type === 'ok') seen = completion.value;
      },
      check(operations) {
        const increments = operations.filter(({ output }) => output?.swapped === true).length;
        const last = operations.findLast(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
        if (last === undefined || Number(last.output?.value) >= increments) return [];
        return [{ message: `the counter is below its ${increments} increments`, operations: [last.id] }];
      },
    };
  },
};
