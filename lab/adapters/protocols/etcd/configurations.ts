/**
 * An etcd configuration entry contains only the change from the previous configuration. This module
 * reconstructs the whole configuration at each log entry.
 */
import type {
  AppendEntries,
  Configuration,
  InstallSnapshot,
  LogEntry,
} from '../../../formats/history/rpc.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { readConfChange, readConfState, type ConfChange } from './raftpb.ts';

/** The values of etcd's `ConfChangeType`. */
export const changes = { addVoter: 0, remove: 1, addLearner: 3 };
/**
 * etcd's bootstrap term, which has no leader. Every member starts with the same log entries from this term.
 */
const firstTerm = 1;

export class EtcdConfigurations {
  /**
   * The configuration at each captured log entry, keyed by the entry's index and term. If an entry was not
   * captured, the configuration at the following entries is unknown.
   */
  readonly #at = new Map<string, Configuration>();
  /** Node names by member ID. */
  readonly #names = new Map<string, NodeId>();
  readonly #first: Configuration;

  constructor(voters: readonly NodeId[]) {
    this.#first = { voters: [...voters], learners: [] };
  }

  /**
   * Records the node name for a member ID, because some configuration changes identify a member only by its
   * ID.
   */
  setName(id: string, name: NodeId): void {
    this.#names.set(id, name);
  }

  /** Returns the most recent member ID of a node. */
  idOf(name: NodeId): string | undefined {
    return [...this.#names].findLast(([, other]) => other === name)?.[0];
  }

  /**
   * Returns the cluster configuration as of the log entry with this index and term, or undefined if that
   * configuration is unknown.
   */
  at(index: number, term: number): Configuration | undefined {
    return term <= firstTerm ? this.#first : this.#at.get(positionKey(index, term));
  }

  /**
   * Returns a copy of the RPC in which each configuration entry also contains the whole resulting
   * configuration.
   */
  ofEntries(call: AppendEntries): AppendEntries {
    const { prevLogIndex, prevLogTerm } = call;
    let present = this.at(prevLogIndex, prevLogTerm);
    const entries = call.entries.map((entry, at): LogEntry => {
      const change = entry.term === firstTerm ? undefined : changeIn(entry);
      if (present === undefined) return entry;
      if (change !== undefined) present = this.#after(present, change);
      this.#at.set(positionKey(prevLogIndex + 1 + at, entry.term), present);
      return change === undefined ? entry : { ...entry, configuration: present };
    });
    return { ...call, entries };
  }

  ofSnapshot(call: InstallSnapshot): InstallSnapshot {
    const { confState, lastIncludedIndex: index, lastIncludedTerm: term } = call;
    const { voters, learners } = readConfState(Buffer.from(String(confState), 'latin1'));
    const named = (ids: readonly string[]): NodeId[] => ids.map((id) => this.#names.get(id) ?? id);
    const configuration = { voters: named(voters), learners: named(learners) };
    this.#at.set(positionKey(index, term), configuration);
    return { ...call, configuration: { ...configuration, index } };
  }

  #after({ voters, learners }: Configuration, { type, nodeId, context }: ConfChange): Configuration {
    const member = parseJson(context.toString()) as { peerURLs?: readonly string[] | null } | undefined;
    const [url] = member?.peerURLs ?? [];
    if (url !== undefined) this.setName(nodeId, new URL(url).hostname);
    const name = this.#names.get(nodeId) ?? nodeId;
    const others = (all: readonly NodeId[]): NodeId[] => all.filter((other) => other !== name);
    if (type === changes.addVoter) return { voters: [...others(voters), name], learners: others(learners) };
    if (type === changes.addLearner) return { voters: others(voters), learners: [...others(learners), name] };
    return type === changes.remove
      ? { voters: others(voters), learners: others(learners) }
      : { voters, learners };
  }
}

const positionKey = (index: number, term: number): string => `${index} ${term}`;

/** The value of etcd's `EntryConfChange`. */
export const changeKind = 1;

function changeIn({ kind, own }: LogEntry): ConfChange | undefined {
  return kind === changeKind ? readConfChange(Buffer.from(String(own), 'latin1')) : undefined;
}
