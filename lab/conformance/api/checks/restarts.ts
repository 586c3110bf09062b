/** Checks shutdown by SIGTERM, and that data survives SIGTERM and SIGKILL. */
import type { NodeId } from '../../../formats/history/history.ts';
import { cas, read, write } from '../requests.ts';
import type { ApiCheck } from '../check.ts';
import { featuresIn, jsonObjectOf, type Exchange } from '../exchange.ts';
import { holds, swapped, written } from '../expectations.ts';
import { Mismatch, SkipError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';
import { requestSnapshot } from './admin.ts';

/** The node contract gives a node this long to exit after SIGTERM. */
const stopLimitMs = 5_000;

/** What a read violates if it misses a write that a later read finds. */
export const staleReadRule = 'reads-wait-for-applying';

/**
 * The hints that are shown if an acknowledged write is missing after a restart. The key is the cause of the
 * loss, as far as the log indexes in `/status` reveal it.
 */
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
 * Selects the hint for a lost write, by comparing the log indexes in `/status` before and after the restart.
 * @param before the status of the node that acknowledged the write
 * @param after the status of the leader after the restart
 */
function lostWriteHint(before: Exchange, after: Exchange): string {
  const { commitIndex: committed } = jsonObjectOf(before) ?? {};
  const { lastLogIndex, commitIndex } = jsonObjectOf(after) ?? {};
  if (typeof committed !== 'number' || typeof lastLogIndex !== 'number') return lostWriteHints.unknown;
  if (lastLogIndex < committed) return lostWriteHints.notPersisted;
  if (typeof commitIndex !== 'number') return lostWriteHints.unknown;
  return commitIndex < committed ? lostWriteHints.notCommitted : lostWriteHints.notApplied;
}

function requireDisk({ cluster }: ExaminedNodes): void {
  if (cluster.inMemory === true) throw new SkipError('feature', 'the store keeps no data across restarts');
}

/** Writes `value` to an unused key, and returns the key and the exchange. */
async function writeFreshKey(nodes: ExaminedNodes, value: string): Promise<readonly [key: string, Exchange]> {
  const key = nodes.freshKey();
  return [key, await nodes.expect(write(key, value), written)];
}

/**
 * Checks that an acknowledged write survives a restart of all nodes. If the write is lost, the `/status`
 * responses from before and after the restart determine which hint the user sees.
 */
async function survivesRestart(nodes: ExaminedNodes, how: 'kill' | 'stop'): Promise<void> {
  requireDisk(nodes);
  const [key, first] = await writeFreshKey(nodes, 'before');
  const before = await nodes.status(first.node);
  await nodes.end(nodes.names, how);
  await nodes.restart(nodes.names);
  const response = await nodes.awaitExpected(read(key), holds('before'));
  try {
    holds('before')(response, [first]);
  } catch (error) {
    if (!nodes.guarantees.reportsExactStatus) throw error;
    const after = await statusOfLeader(nodes);
    if (!(error instanceof Mismatch) || after === undefined) throw error;
    const exchanges = [first, before, response, after];
    const hint = lostWriteHint(before, after);
    const isInLog = (jsonObjectOf(before)?.snapshotIndex ?? 0) === 0;
    throw new Mismatch(
      error.expected,
      error.seen,
      exchanges,
      {
        hint,
        ...(hint === lostWriteHints.notPersisted && isInLog && { provenRule: 'log-remembered' }),
        ...((await isFoundLater(nodes, key)) && { provenRule: staleReadRule }),
        summary: `after a write and a restart of all nodes, ${error.overrides.summary}`,
      },
      error.wrongData,
    );
  }
  await writeFreshKey(nodes, 'after');
}

/** Once a node has acknowledged a further write, it has applied all earlier ones. */
async function isFoundLater(nodes: ExaminedNodes, key: string): Promise<boolean> {
  try {
    await writeFreshKey(nodes, 'after');
    await nodes.expect(read(key), holds('before'));
    return true;
  } catch (error) {
    if (error instanceof Mismatch || error instanceof SkipError) return false;
    throw error;
  }
}

async function statusOfLeader(nodes: ExaminedNodes): Promise<Exchange | undefined> {
  try {
    return await nodes.status(await nodes.leader());
  } catch (error) {
    if (error instanceof SkipError) return undefined;
    throw error;
  }
}

async function stopInTime(nodes: ExaminedNodes, node: NodeId): Promise<void> {
  const { clock } = nodes.cluster;
  const startNs = clock.nowNs();
  await nodes.end([node], 'stop');
  if ((clock.nowNs() - startNs) / 1e6 < stopLimitMs) return;
  if (!nodes.guarantees.keepsTimeLimits)
    throw new SkipError('no-evidence', `${node} had to be killed, which Raft allows`);
  const expected = `${node} to exit within ${stopLimitMs} ms after SIGTERM`;
  throw new Mismatch(expected, 'it had to be killed', [], { output: await nodes.cluster.output(node) });
}

export const restartChecks: readonly ApiCheck[] = [
  {
    name: 'sigterm-ends-it',
    says: 'A node exits within 5 s of SIGTERM.',
    section: 'ends',
    hint: 'Handle SIGTERM, and do not wait for idle connections to close. A wrapper shell script must start the node with exec.',
    run: async (nodes) => {
      requireDisk(nodes);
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
    says: 'Acknowledged writes survive stopping and restarting all nodes.',
    section: 'ends',
    hint: lostWriteHints.unknown,
    run: (nodes) => survivesRestart(nodes, 'stop'),
  },
  {
    name: 'kill-keeps-data',
    says: 'Acknowledged writes survive SIGKILL of all nodes at once.',
    section: 'ends',
    hint: lostWriteHints.unknown,
    run: (nodes) => survivesRestart(nodes, 'kill'),
  },
  {
    name: 'majority-goes-on',
    says: 'The cluster serves requests while a majority is up, and a killed node restarts on the same ports.',
    section: 'the-cluster-as-a-whole',
    hint: 'Followers must start an election when heartbeats stop, and the new leader must need only a majority to commit. Set SO_REUSEADDR on both listeners.',
    run: async (nodes) => {
      requireDisk(nodes);
      if (nodes.names.length < 3)
        throw new SkipError('no-evidence', 'the other nodes are no majority without the leader');
      const leader = await nodes.leader();
      const [key, first] = await writeFreshKey(nodes, 'before');
      await nodes.end([leader], 'kill');
      try {
        await writeFreshKey(nodes, 'without the old leader');
      } finally {
        await nodes.restart([leader]);
      }
      await nodes.expect(read(key), holds('before'), [first]);
      await writeFreshKey(nodes, 'after');
    },
  },
  {
    name: 'repeated-after-restart',
    says: 'A retry with the same Idempotency-Key returns the original response, even after leader changes, snapshots and restarts.',
    section: 'exactly-once',
    hint: 'Client sessions are part of the replicated state: rebuild them from the log, and include them in snapshots.',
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
      // Otherwise the nodes would rebuild the session from their logs, whatever their snapshots lack.
      if (featuresIn(await nodes.statuses()).includes('snapshot'))
        for (const node of nodes.names) await requestSnapshot(nodes, node);
      await nodes.end(nodes.names, 'kill');
      await nodes.restart(nodes.names);
      await nodes.expect(swap, swapped, [first]);
    },
  },
];
