/** SIGTERM and SIGKILL, and the data that must survive them. */
import type { NodeId } from '../../../formats/history/history.ts';
import { cas, read, write } from '../asks.ts';
import type { Check } from '../check.ts';
import { jsonObjectOf, type Exchange } from '../exchange.ts';
import { holds, swapped, written } from '../expectations.ts';
import { Mismatch, NotTriedError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

/** How long a node may take to end after SIGTERM. */
const stopLimitMs = 5_000;

/** Hints for an acknowledged write that is missing after a restart, by what `/status` shows about the cause. */
export const lostWriteHints = {
  unknown:
    'Write an entry to RAFT_DATA and fsync it before you acknowledge it. After a restart, apply it again before you serve reads. lastLogIndex and commitIndex in the leader’s /status show which step is missing.',
  notPersisted:
    'The log was not restored. Write currentTerm, votedFor and the log to RAFT_DATA and fsync them before you respond, and load them at startup. RAFT_VOTERS applies only while the directory is empty.',
  notCommitted:
    'The log was restored, but the new leader has not committed it. A leader commits entries from earlier terms only by committing an entry from its own term (Raft §5.4.2). Append a no-op entry after each election, and serve reads once that entry is committed (§8).',
  notApplied:
    'The log was restored and is committed. Apply it, starting from the latest snapshot, before you serve reads.',
} as const;

/**
 * Why restarted nodes do not read an acknowledged write.
 * @param before the status of the node that had acknowledged the write
 * @param after the status of the leader after the restart
 * @returns a hint that says no more than the two statuses tell
 */
function whyForgotten(before: Exchange, after: Exchange): string {
  const { commitIndex: committed } = jsonObjectOf(before) ?? {};
  const { lastLogIndex, commitIndex } = jsonObjectOf(after) ?? {};
  if (typeof committed !== 'number' || typeof lastLogIndex !== 'number') return lostWriteHints.unknown;
  if (lastLogIndex < committed) return lostWriteHints.notPersisted;
  if (typeof commitIndex !== 'number') return lostWriteHints.unknown;
  return commitIndex < committed ? lostWriteHints.notCommitted : lostWriteHints.notApplied;
}

/** A register that holds `value`, and how it came to hold it. */
async function acknowledged(nodes: ExaminedNodes, value: string): Promise<readonly [key: string, Exchange]> {
  const key = nodes.freshKey();
  return [key, await nodes.expect(write(key, value), written)];
}

/**
 * A write that was acknowledged before a restart of all nodes is still there afterwards. If it is not, the
 * statuses before and after say why.
 */
async function survivesRestart(nodes: ExaminedNodes, how: 'kill' | 'stop'): Promise<void> {
  const [key, first] = await acknowledged(nodes, 'before');
  const before = await nodes.status(first.node);
  await nodes.end(nodes.names, how);
  await nodes.restart(nodes.names);
  const answer = await nodes.askLeader(read(key));
  try {
    holds('before')(answer, [first]);
  } catch (error) {
    const after = await statusOfLeader(nodes);
    if (!(error instanceof Mismatch) || after === undefined) throw error;
    const exchanges = [first, before, answer, after];
    throw new Mismatch(error.expected, error.seen, exchanges, { hint: whyForgotten(before, after) });
  }
  await acknowledged(nodes, 'after');
}

async function statusOfLeader(nodes: ExaminedNodes): Promise<Exchange | undefined> {
  try {
    return await nodes.status(await nodes.leader());
  } catch (error) {
    if (error instanceof NotTriedError) return undefined;
    throw error;
  }
}

async function stopInTime(nodes: ExaminedNodes, node: NodeId): Promise<void> {
  const { clock } = nodes.cluster;
  const beganNs = clock.nowNs();
  await nodes.end([node], 'stop');
  if ((clock.nowNs() - beganNs) / 1e6 < stopLimitMs) return;
  const expected = `${node} to end within ${stopLimitMs} ms after SIGTERM`;
  throw new Mismatch(expected, 'it had to be killed', [], { output: await nodes.cluster.output(node) });
}

export const restartChecks: readonly Check[] = [
  {
    name: 'sigterm-ends-it',
    says: 'SIGTERM asks a node to stop; it is gone within 5 s.',
    section: 'ends',
    hint: 'Handle SIGTERM, and do not wait for idle connections to close by themselves. A shell script in between must use exec.',
    run: async (nodes) => {
      const node = await nodes.follower();
      try {
        await stopInTime(nodes, node);
      } finally {
        await nodes.restart([node]);
      }
      return { counts: { stops: 1 } };
    },
  },
  {
    name: 'restart-keeps-data',
    says: 'What was acknowledged is still there after all nodes were stopped and started again.',
    section: 'ends',
    hint: lostWriteHints.unknown,
    run: (nodes) => survivesRestart(nodes, 'stop'),
  },
  {
    name: 'kill-keeps-data',
    says: 'What was acknowledged is still there after SIGKILL of all nodes at once.',
    section: 'ends',
    hint: lostWriteHints.unknown,
    run: (nodes) => survivesRestart(nodes, 'kill'),
  },
  {
    name: 'majority-goes-on',
    says: 'A running majority serves, even if the other nodes are down; a node that was killed comes back on the same ports.',
    section: 'the-cluster-as-a-whole',
    hint: 'Followers campaign when they hear no leader; the new one commits with the votes of a majority. Set SO_REUSEADDR on both listeners.',
    run: async (nodes) => {
      const leader = await nodes.leader();
      const [key, first] = await acknowledged(nodes, 'before');
      await nodes.end([leader], 'kill');
      try {
        await acknowledged(nodes, 'without the old leader');
      } finally {
        await nodes.restart([leader]);
      }
      await nodes.expect(read(key), holds('before'), [first]);
      await acknowledged(nodes, 'after');
    },
  },
  {
    name: 'repeated-after-restart',
    says: 'The second request with the same Idempotency-Key gets the first answer across leader changes and restarts too.',
    section: 'exactly-once',
    hint: 'The sessions belong into the replicated state: rebuilt from the log, and kept in snapshots.',
    feature: 'idempotency',
    run: async (nodes) => {
      const key = nodes.freshKey();
      const swap = cas(key, null, 'one', { 'idempotency-key': `${nodes.freshKey()}/1` });
      const first = await nodes.expect(swap, swapped);
      const leader = await nodes.leader();
      await nodes.end([leader], 'kill');
      try {
        await nodes.expect(swap, swapped, [first]);
      } finally {
        await nodes.restart([leader]);
      }
      await nodes.end(nodes.names, 'kill');
      await nodes.restart(nodes.names);
      await nodes.expect(swap, swapped, [first]);
    },
  },
];
