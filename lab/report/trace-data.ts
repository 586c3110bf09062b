/** The traces of the nodes, packed for the page. Entries that came together are one row. */
import type { NodeId } from '../history/history.ts';
import type { Traces, Told } from '../history/trace.ts';
import { packed, type Packed } from './packed-rows.ts';

/** Milliseconds since the run began: the logs of the nodes are no finer. */
interface Row {
  readonly ms: number;
}

interface IndexRow extends Row {
  readonly index: number;
}

/** The end of the log from then on. */
interface EndRow extends Row {
  readonly last: number;
  /** The term of the added entries; 0 if entries were deleted instead. */
  readonly term: number;
  /** 1 for new entries, 0 for entries from the disk or a snapshot. */
  readonly isNew: number;
}

interface TermRow extends Row {
  readonly term: number;
  /** The node's place among those of the run, or -1. */
  readonly vote: number;
  /** 1 once the node was elected in this term, else 0. */
  readonly won: number;
}

/** The trace of one node, as the page draws it. */
export interface PackedTrace {
  readonly ends: Packed<EndRow>;
  readonly snapshots: Packed<IndexRow>;
  readonly terms: Packed<TermRow>;
  readonly acks: Packed<IndexRow>;
  readonly commits: Packed<IndexRow>;
}

/** One for each of the nodes, in their order. */
export function traceData(nodes: readonly NodeId[], traces: Traces): PackedTrace[] {
  return nodes.map((node) => packedTrace(nodes, traces.get(node) ?? []));
}

function packedTrace(nodes: readonly NodeId[], told: readonly Told[]): PackedTrace {
  const log = new LogEnds();
  const snapshots: IndexRow[] = [];
  const terms: TermRow[] = [];
  const acks: IndexRow[] = [];
  const commits: IndexRow[] = [];
  /** A node that starts prints the entries from its disk, up to here. */
  let found = 0;
  for (const { line, timeNs } of told) {
    const ms = Math.round(timeNs / 1e6);
    switch (line.raft) {
      case 'start':
        log.replace(ms, line.snapshot, line.snapshotTerm);
        found = line.last;
        snapshots.push({ ms, index: line.snapshot });
        // The snapshot is committed. The node has to learn again how far the rest is.
        commits.push({ ms, index: line.snapshot });
        terms.push({ ms, term: line.term, vote: nodes.indexOf(line.vote ?? ''), won: 0 });
        break;
      case 'install':
        log.replace(ms, line.last, line.term);
        found = 0;
        snapshots.push({ ms, index: line.index });
        break;
      case 'vote':
        terms.push({ ms, term: line.term, vote: nodes.indexOf(line.vote ?? ''), won: 0 });
        break;
      case 'leader':
        terms.push({ ms, term: line.term, vote: terms.at(-1)?.vote ?? -1, won: 1 });
        break;
      case 'append':
        log.cut(ms, line.index - 1);
        log.grow(ms, line.index, line.term, line.index > found);
        break;
      case 'truncate':
        log.cut(ms, line.index - 1);
        found = 0;
        break;
      case 'ack':
        acks.push({ ms, index: line.index });
        break;
      case 'commit':
        commits.push({ ms, index: line.index });
        break;
      case 'apply':
      case 'config':
        break;
    }
  }
  return {
    ends: packed(log.rows),
    snapshots: packed(snapshots),
    terms: packed(terms),
    acks: packed(acks),
    commits: packed(commits),
  };
}

class LogEnds {
  readonly rows: EndRow[] = [];
  #last = 0;

  grow(ms: number, last: number, term: number, isNew: boolean): void {
    if (last <= this.#last) return;
    this.#last = last;
    const row = { ms, last, term, isNew: Number(isNew) };
    const before = this.rows.at(-1);
    const isTogether = before?.ms === ms && before.term === term && before.isNew === row.isNew;
    this.rows.splice(isTogether ? -1 : this.rows.length, 1, row);
  }

  cut(ms: number, last: number): void {
    if (last >= this.#last) return;
    this.#last = last;
    this.rows.push({ ms, last, term: 0, isNew: 0 });
  }

  /** The log ends there now, whether it was longer or shorter. */
  replace(ms: number, last: number, term: number): void {
    this.cut(ms, last);
    this.grow(ms, last, term, false);
  }
}
