/**
 * An entry of etcd tells how the next configuration differs from the one before. This tells the whole one, by its place in
 * the log.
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

/** The numbers of `ConfChangeType`. */
export const changes = { addVoter: 0, remove: 1, addLearner: 3 };
/** Nobody leads this term: its entries are in every log from the beginning. */
const firstTerm = 1;

export class EtcdConfigurations {
  /** By the place of each entry that was heard. Those that follow on an unheard one say nothing. */
  readonly #at = new Map<string, Configuration>();
  /** By their numbers. */
  readonly #names = new Map<string, NodeId>();
  readonly #first: Configuration;

  constructor(voters: readonly NodeId[]) {
    this.#first = { voters: [...voters], learners: [] };
  }

  /** Some changes name a member by its number alone. */
  knows(id: string, name: NodeId): void {
    this.#names.set(id, name);
  }

  /** The number that a member got last. */
  idOf(name: NodeId): string | undefined {
    return [...this.#names].findLast(([, one]) => one === name)?.[0];
  }

  /** The configuration of a log that ends with this entry. */
  at(index: number, term: number): Configuration | undefined {
    return term <= firstTerm ? this.#first : this.#at.get(placeOf(index, term));
  }

  /** Tells the configurations among the entries of an append. */
  ofEntries(call: AppendEntries): AppendEntries {
    const { prevLogIndex, prevLogTerm } = call;
    let present = this.at(prevLogIndex, prevLogTerm);
    const entries = call.entries.map((entry, at): LogEntry => {
      const change = entry.term === firstTerm ? undefined : changeIn(entry);
      if (present === undefined) return entry;
      if (change !== undefined) present = this.#after(present, change);
      this.#at.set(placeOf(prevLogIndex + 1 + at, entry.term), present);
      return change === undefined ? entry : { ...entry, configuration: present };
    });
    return { ...call, entries };
  }

  ofSnapshot(call: InstallSnapshot): InstallSnapshot {
    const { confState, lastIncludedIndex: index, lastIncludedTerm: term } = call;
    const { voters, learners } = readConfState(Buffer.from(String(confState), 'latin1'));
    const named = (ids: readonly string[]): NodeId[] => ids.map((id) => this.#names.get(id) ?? id);
    const configuration = { voters: named(voters), learners: named(learners) };
    this.#at.set(placeOf(index, term), configuration);
    return { ...call, configuration: { ...configuration, index } };
  }

  #after({ voters, learners }: Configuration, { type, nodeId, context }: ConfChange): Configuration {
    const member = parseJson(context.toString()) as { peerURLs?: readonly string[] | null } | undefined;
    const [url] = member?.peerURLs ?? [];
    if (url !== undefined) this.knows(nodeId, new URL(url).hostname);
    const name = this.#names.get(nodeId) ?? nodeId;
    const others = (all: readonly NodeId[]): NodeId[] => all.filter((one) => one !== name);
    if (type === changes.addVoter) return { voters: [...others(voters), name], learners: others(learners) };
    if (type === changes.addLearner) return { voters: others(voters), learners: [...others(learners), name] };
    return type === changes.remove
      ? { voters: others(voters), learners: others(learners) }
      : { voters, learners };
  }
}

const placeOf = (index: number, term: number): string => `${index} ${term}`;

/** The number of `EntryConfChange`. */
export const changeKind = 1;

function changeIn({ kind, own }: LogEntry): ConfChange | undefined {
  return kind === changeKind ? readConfChange(Buffer.from(String(own), 'latin1')) : undefined;
}
