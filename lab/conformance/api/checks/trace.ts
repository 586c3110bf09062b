/** The lines of a node's trace (`docs/trace.md`): they are there, and they agree with its disk. */
import { incarnationMark, readTrace, type TraceLine } from '../../../formats/history/trace.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { write } from '../asks.ts';
import { inSection } from '../check.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';
import { written } from '../expectations.ts';
import { Mismatch } from '../mismatch.ts';

type Kind = TraceLine['raft'];

/** The lines that a node with a disk prints for each write. */
const ofEachWrite: readonly Kind[] = ['append', 'commit', 'apply'];
const ofEachNode: readonly Kind[] = ['start', 'vote'];
/** Somebody was elected, and somebody followed. */
const ofTheCluster: readonly Kind[] = ['leader', 'ack'];

async function traceOf(nodes: ExaminedNodes, node: NodeId): Promise<TraceLine[]> {
  return readTrace(await nodes.cluster.log(node)).map(({ line }) => line);
}

/** The first line that is not as `docs/trace.md` words it fails the check, and is shown. */
async function checkForm(nodes: ExaminedNodes, node: NodeId): Promise<void> {
  const log = await nodes.cluster.log(node);
  readTrace(log, (at, problem) => {
    const line = log.split('\n')[at - 1]?.trim() ?? '';
    throw new Mismatch('lines as docs/trace.md words them', `one of ${node}: ${problem}`, [], {
      output: line,
    });
  });
}

/** Which of the kinds do not come, although there was time. */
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

/** The part of the disk that the lines tell of. */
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

/** The disk may hold more than the lines tell of: a node can be killed between a write and its line. */
const holds = (disk: DiskState, trace: DiskState): boolean =>
  disk.last >= trace.last &&
  (disk.term > trace.term || (disk.term === trace.term && [null, disk.vote].includes(trace.vote)));

const describe = ({ term, vote, last }: DiskState): string =>
  `term ${term}, ${vote === null ? 'no vote' : `a vote for ${vote}`} and a log up to ${last}`;

export const traceChecks = inSection({ section: 'trace', feature: 'trace' }, [
  {
    name: 'trace-tells',
    says: 'With RAFT_TRACE=on a node prints a line at each moment that counts, with the fields of its kind, and at once.',
    hint: 'docs/trace.md has the table of lines. Flush each one: what waits in a buffer is lost when the node is killed. Print it with one call.',
    run: async (nodes) => {
      const before = new Map<NodeId, number>();
      for (const node of nodes.running) before.set(node, (await traceOf(nodes, node)).length);
      const exchange = await nodes.expect(write(nodes.freshKey(), 'told'), written);
      for (const node of nodes.running) {
        const ofWrite = await missing(nodes, ofEachWrite, async () =>
          (await traceOf(nodes, node)).slice(before.get(node)),
        );
        await checkForm(nodes, node);
        const absent = ofWrite ?? (await missing(nodes, ofEachNode, () => traceOf(nodes, node)));
        if (absent === undefined) continue;
        const when = ofWrite === undefined ? 'since it was first started' : 'after this write';
        throw new Mismatch(`a line of each kind from ${node}`, `no ${absent} ${when}`, [exchange]);
      }
      const all = async () => (await Promise.all(nodes.running.map((node) => traceOf(nodes, node)))).flat();
      const absent = await missing(nodes, ofTheCluster, all);
      if (absent === undefined) return;
      throw new Mismatch('a leader that says so, and followers that acknowledge', `no ${absent}`);
    },
  },
  {
    name: 'trace-survives',
    says: 'After a restart the line "start" comes first, and shows what the lines before told of; the entries follow.',
    hint: 'Save, print, answer: a line tells of what the disk has already. "start" tells what was read from RAFT_DATA, before anything else happens.',
    run: async (nodes) => {
      await nodes.expect(write(nodes.freshKey(), 'told'), written);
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
      if (!holds(start, before)) {
        throw new Mismatch(`${node} to find what it had told of: ${describe(before)}`, describe(start));
      }
      const entries = start.last - start.snapshot;
      const appended = await nodes.eventually(nodes.limits.effectMs, async () => {
        const indices = (await fresh()).flatMap((line) => (line.raft === 'append' ? [line.index] : []));
        return indices.length >= entries ? indices.slice(0, entries) : undefined;
      });
      if (appended?.every((index, place) => index === start.snapshot + 1 + place) === true) return;
      throw new Mismatch(
        `${node} to tell of each entry that it found, from ${start.snapshot + 1} to ${start.last}`,
        appended === undefined ? 'fewer "append" lines' : `"append" lines of ${appended.join(', ')}`,
      );
    },
  },
]);
