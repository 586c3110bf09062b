/**
 * Checks that a node prints the trace lines of `docs/reference/trace.md`, and that these lines agree with the node's
 * persistent state.
 */
import { incarnationMark, readTrace, type TraceLine } from '../../../formats/history/trace.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { write } from '../requests.ts';
import { inSection } from '../check.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';
import { written } from '../expectations.ts';
import { Mismatch } from '../mismatch.ts';

type Kind = TraceLine['raft'];

/** The kinds of trace line that every node prints for each write. */
const kindsPerWrite: readonly Kind[] = ['append', 'commit', 'apply'];
const kindsPerNode: readonly Kind[] = ['start', 'vote'];
/**
 * The kinds of trace line that at least one node must print, because some node became leader and some
 * follower acknowledged entries.
 */
const kindsPerCluster: readonly Kind[] = ['leader', 'ack'];

async function traceOf(nodes: ExaminedNodes, node: NodeId): Promise<TraceLine[]> {
  return readTrace(await nodes.cluster.log(node)).map(({ line }) => line);
}

/** Throws `Mismatch` for the first trace line that does not match the format in `docs/reference/trace.md`. */
async function checkFormat(nodes: ExaminedNodes, node: NodeId): Promise<void> {
  const log = await nodes.cluster.log(node);
  readTrace(log, (at, problem) => {
    const line = log.split('\n')[at - 1]?.trim() ?? '';
    throw new Mismatch(
      'lines in the format of docs/reference/trace.md',
      `an invalid line from ${node}: ${problem}`,
      [],
      {
        output: line,
      },
    );
  });
}

/**
 * Waits for a trace line of each of the `kinds`. Returns the kinds that are still missing after
 * `limits.effectMs`, or undefined if all have appeared.
 */
async function missing(
  nodes: ExaminedNodes,
  kinds: readonly Kind[],
  readLines: () => Promise<readonly TraceLine[]>,
): Promise<string | undefined> {
  let absent = kinds;
  await nodes.eventually(nodes.limits.effectMs, async () => {
    const lines = await readLines();
    absent = kinds.filter((kind) => !lines.some(({ raft }) => raft === kind));
    return absent.length === 0;
  });
  return absent.length === 0 ? undefined : absent.map((kind) => `"${kind}"`).join(', ');
}

/** The persistent state that can be reconstructed from a trace. */
interface DiskState {
  readonly term: number;
  readonly vote: NodeId | null;
  readonly last: number;
}

function diskAfter(lines: readonly TraceLine[]): DiskState {
  return lines.reduce<DiskState>(
    (disk, line) => {
      switch (line.raft) {
        case 'start':
          return line;
        case 'vote':
          return { ...disk, term: line.term, vote: line.vote };
        case 'append':
          return { ...disk, last: Math.max(disk.last, line.index) };
        case 'truncate':
          return { ...disk, last: Math.min(disk.last, line.index - 1) };
        case 'install':
          return { ...disk, last: line.last };
        default:
          return disk;
      }
    },
    { term: 0, vote: null, last: 0 },
  );
}

/**
 * Returns whether the state on disk includes everything that the trace reported. The disk is allowed to be
 * ahead, because a node can be killed after a write but before it prints the trace line.
 */
const covers = (disk: DiskState, trace: DiskState): boolean =>
  disk.last >= trace.last &&
  (disk.term > trace.term || (disk.term === trace.term && [null, disk.vote].includes(trace.vote)));

const describe = ({ term, vote, last }: DiskState): string =>
  `term ${term}, ${vote === null ? 'no vote' : `a vote for ${vote}`} and a log up to ${last}`;

export const traceChecks = inSection({ section: 'trace', feature: 'trace' }, [
  {
    name: 'trace-tells',
    says: 'With RAFT_TRACE=on, a node immediately prints a line for each event in docs/reference/trace.md, with the fields listed there.',
    hint: 'docs/reference/trace.md lists the lines. Print each line with a single call and flush it, because buffered output is lost when the node is killed.',
    run: async (nodes) => {
      const before = new Map<NodeId, number>();
      for (const node of nodes.running) before.set(node, (await traceOf(nodes, node)).length);
      const exchange = await nodes.expect(write(nodes.freshKey(), 'traced'), written);
      for (const node of nodes.running) {
        const missingForWrite = await missing(nodes, kindsPerWrite, async () =>
          (await traceOf(nodes, node)).slice(before.get(node)),
        );
        await checkFormat(nodes, node);
        const absent = missingForWrite ?? (await missing(nodes, kindsPerNode, () => traceOf(nodes, node)));
        if (absent === undefined) continue;
        const when = missingForWrite === undefined ? 'since it was first started' : 'after this write';
        throw new Mismatch(`a line of each kind from ${node}`, `no ${absent} ${when}`, [exchange]);
      }
      const all = async () => (await Promise.all(nodes.running.map((node) => traceOf(nodes, node)))).flat();
      const absent = await missing(nodes, kindsPerCluster, all);
      if (absent === undefined) return;
      throw new Mismatch('a "leader" line from the leader, and "ack" lines from followers', `no ${absent}`);
    },
  },
  {
    name: 'trace-survives',
    says: 'After a restart, the first trace line is "start", and its state matches the trace lines from before the restart. An "append" line follows for each restored entry.',
    hint: 'Persist first, then print the trace line, then respond. Print "start" before any other line, with the state that was loaded from RAFT_DATA.',
    run: async (nodes) => {
      await nodes.expect(write(nodes.freshKey(), 'traced'), written);
      const node = await nodes.follower();
      await nodes.end([node], 'kill');
      const before = diskAfter(await traceOf(nodes, node));
      await nodes.restart([node]);
      const fresh = async (): Promise<readonly TraceLine[]> => {
        const log = await nodes.cluster.log(node);
        return readTrace(log.slice(log.lastIndexOf(incarnationMark))).map(({ line }) => line);
      };
      await missing(nodes, ['start'], fresh);
      const [start] = await fresh();
      if (start?.raft !== 'start') {
        const line = start === undefined ? 'nothing' : JSON.stringify(start);
        throw new Mismatch(`"start" as the first line of ${node} after a restart`, line);
      }
      if (!covers(start, before)) {
        throw new Mismatch(
          `${node} to restore the state that it had traced: ${describe(before)}`,
          describe(start),
        );
      }
      const entries = start.last - start.snapshot;
      const appended = await nodes.eventually(nodes.limits.effectMs, async () => {
        const indices = (await fresh()).flatMap((line) => (line.raft === 'append' ? [line.index] : []));
        return indices.length >= entries ? indices.slice(0, entries) : undefined;
      });
      if (appended?.every((index, offset) => index === start.snapshot + 1 + offset) === true) return;
      throw new Mismatch(
        `an "append" line from ${node} for each restored entry, from ${start.snapshot + 1} to ${start.last}`,
        appended === undefined ? 'fewer "append" lines' : `"append" lines for ${appended.join(', ')}`,
      );
    },
  },
]);
