/** Follows the node and the fake leaders during a test case, for the report. No verdict depends on it. */
import type { NodeId } from '../../formats/history/history.ts';
import type { LogEntry } from '../../formats/history/rpc.ts';
import { describeCommand } from '../../explain/story/message-text.ts';
import { writeIn, type Commands } from './commands.ts';
import type { FakeLog } from './fake-log.ts';
import { unknownState, type KnownState } from './known-state.ts';
import { realNode } from './settings.ts';

interface Leadership {
  readonly term: number;
  readonly log: FakeLog;
  readonly commitIndex: number;
}

/** Limits the memory of a transcript, which has a state for each line. */
const entriesKept = 40;

export class NodeStates {
  /** The node under test, as far as its messages and status responses show it. */
  node = unknownState(realNode, 'up');
  /** The latest leadership of each fake peer. */
  readonly leaders = new Map<NodeId, Leadership>();
  readonly #commands: Commands;
  readonly #logs = new WeakMap<readonly LogEntry[], KnownState['log']>();

  constructor(commands: Commands) {
    this.#commands = commands;
  }

  get all(): readonly KnownState[] {
    const leaders = [...this.leaders].map(([id, { term, log, commitIndex }]): KnownState => ({
      id,
      state: 'up',
      term,
      commitIndex,
      log: this.#describe(log),
    }));
    return [this.node, ...leaders];
  }

  #describe({ base, entries }: FakeLog): KnownState['log'] {
    const first = base.index + Math.max(0, entries.length - entriesKept) + 1;
    const described =
      this.#logs.get(entries) ??
      entries.slice(-entriesKept).map((entry, at) => ({
        index: first + at,
        term: entry.term,
        command: describeCommand(entry, (each) => writeIn(each, this.#commands)),
      }));
    this.#logs.set(entries, described);
    return described;
  }
}
