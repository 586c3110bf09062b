/**
 * The members of a cluster of which the lab plays all but one. The lab thinks in whole configurations, and etcd in
 * changes of one member.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '../../../formats/history/history.ts';
import type { AppendEntries, Call, Configuration, LogEntry } from '../../../formats/history/rpc.ts';
import { Untranslatable } from '../wire.ts';
import { changeKind, changes, EtcdConfigurations } from './configurations.ts';
import { writeConfChange } from './raftpb.ts';

export class PlayedMembers {
  /** The number of the cluster, in hexadecimal digits. */
  readonly cluster: string;
  readonly #node: NodeId;
  readonly #addresses: ReadonlyMap<NodeId, string>;
  readonly #configurations: EtcdConfigurations;

  /**
   * @param node the real one
   * @param addresses by which the members know each other
   */
  constructor(
    node: NodeId,
    voters: readonly NodeId[],
    addresses: ReadonlyMap<NodeId, string>,
    token: string,
  ) {
    const ids = new Map([...addresses].map(([name, address]) => [name, idFrom(`http://${address}${token}`)]));
    this.cluster = clusterIdOf(voters.map((name) => ids.get(name) ?? 0n));
    this.#node = node;
    this.#addresses = addresses;
    this.#configurations = new EtcdConfigurations(voters);
    for (const [name, id] of ids) this.#configurations.knows(String(id), name);
  }

  /** The real member gives a new number to each one that it adds. */
  idOf(name: NodeId): string {
    return this.#configurations.idOf(name) ?? '';
  }

  /** A peer is called by this number. The only voter adds a member with an entry that nobody has heard. */
  isCalled(name: NodeId, id: string): void {
    this.#configurations.knows(id, name);
  }

  /** A call of the real member, with the whole configuration beside each change. */
  read(call: Call): Call {
    return call.type === 'AppendEntries' ? this.#configurations.ofEntries(call) : call;
  }

  /**
   * A call of a peer, with a change in the place of each configuration.
   * @throws Untranslatable if no change of etcd leads to one of them
   */
  write(call: Call): Call {
    if (call.type === 'InstallSnapshot' && call.configuration !== undefined)
      throw new Untranslatable(
        'snapshot-members',
        'an etcd snapshot stores its members in a database file, which the lab cannot write',
      );
    if (call.type !== 'AppendEntries') return call;
    let before: AppendEntries = call;
    const entries = call.entries.map((entry) => {
      const { configuration, kind } = entry;
      const present = this.#configurations.at(before.prevLogIndex, before.prevLogTerm);
      const written =
        configuration === undefined || kind === changeKind
          ? entry
          : { term: entry.term, ...this.#change(present, configuration) };
      this.#configurations.ofEntries({ ...before, entries: [written] });
      before = { ...before, prevLogIndex: before.prevLogIndex + 1, prevLogTerm: entry.term };
      return written;
    });
    return { ...call, entries };
  }

  #change(from: Configuration | undefined, to: Configuration): Omit<LogEntry, 'term'> {
    const [name, ...others] = [...this.#addresses.keys()].filter(
      (one) => from !== undefined && roleIn(from, one) !== roleIn(to, one),
    );
    if (from === undefined || name === undefined || others.length > 0)
      throw new Untranslatable('joint-change', 'etcd changes one member at a time');
    if (name === this.#node)
      throw new Untranslatable('self-removal', 'an etcd member exits when it stops being a voter');
    const [was, is] = [roleIn(from, name), roleIn(to, name)];
    if (was === 'voter' && is === 'learner')
      throw new Untranslatable('demotion', 'etcd cannot demote a voter to a learner');
    const nodeId = this.idOf(name);
    // The number is too large for one of JavaScript.
    const member = `{"id":${nodeId},"peerURLs":["http://${this.#addresses.get(name)}"],"isLearner":${is === 'learner'},"isPromote":${was === 'learner'}}`;
    const type = { voter: changes.addVoter, learner: changes.addLearner, none: changes.remove }[is];
    const own = writeConfChange({ type, nodeId, context: Buffer.from(member) }).toString('latin1');
    return { command: null, kind: changeKind, own };
  }
}

/** etcd numbers a member by a hash of its address and the cluster's token. */
const idFrom = (content: string | Buffer): bigint => hash('sha1', content, 'buffer').readBigUInt64BE();

/** etcd numbers a cluster by a hash of the numbers of its first members, in their order. */
function clusterIdOf(members: readonly bigint[]): string {
  const all = Buffer.alloc(8 * members.length);
  members
    .toSorted((one, other) => (one < other ? -1 : 1))
    .forEach((id, at) => all.writeBigUInt64BE(id, 8 * at));
  return idFrom(all).toString(16);
}

function roleIn({ voters, learners }: Configuration, name: NodeId): 'voter' | 'learner' | 'none' {
  if (voters.includes(name)) return 'voter';
  return learners.includes(name) ? 'learner' : 'none';
}
