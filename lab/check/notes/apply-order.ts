import type { Facts } from '../facts/facts.ts';

/** Printed by `lab/course/bridge/node/apply_order.go`, for disorder that it does not fail. */
const warning = /warning: (applyCh delivered entry \d+ after index \d+)/;

/** The lab's state machine skips an entry that course code delivers again, so no response shows it. */
export function applyOrder({ logs }: Pick<Facts, 'logs'>): string | undefined {
  for (const [node, log] of logs ?? []) {
    const problem = warning.exec(log)?.[1];
    if (problem !== undefined)
      return `Entries were applied twice or out of order: on ${node}, ${problem}. Deliver each entry once, in the order of the log: MIT's snapshot tests require it since 2022.`;
  }
  return undefined;
}
