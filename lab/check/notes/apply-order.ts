import type { Facts } from '../facts/facts.ts';

/**
 * `lab/teach/raftgo/bridge/node/apply_order.go` prints a line with this tag when it tolerates an entry that is out of
 * order. The rest of the line is only quoted.
 */
const warning = /warning: apply out of order: (.{1,200})/;

/**
 * Returns a note for the report if a student's raft.go delivered an entry on `applyCh` twice or out of order.
 * The lab's state machine skips such an entry, so clients would never notice the bug.
 */
export function applyOrder({ logs }: Pick<Facts, 'logs'>): string | undefined {
  for (const [node, log] of logs ?? []) {
    const problem = warning.exec(log)?.[1];
    if (problem !== undefined)
      return `Entries were applied twice or out of order: on ${node}, ${problem}. Deliver each entry once, in log order: MIT's snapshot tests have required this since 2022.`;
  }
  return undefined;
}
