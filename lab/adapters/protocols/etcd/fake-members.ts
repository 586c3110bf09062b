/**
 * The membership of an etcd cluster with one real member, whose peers are all fake. In the lab's format, a
 * configuration entry lists all members. In etcd's format, it describes a change to one member. This module
 * translates between the two formats.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '../../../formats/history/history.ts';
import type { AppendEntries, Call, Configuration, LogEntry } from '../../../formats/history/rpc.ts';
import { Untranslatable } from '../peer-protocol.ts';
import { changeKind, changes, EtcdConfigurations } from './configurations.ts';
import { writeConfChange } from './raftpb.ts';

export class FakeMembers {
  /** The cluster ID in hexadecimal. */
  readonly cluster: string;
  readonly #node: NodeId;
  readonly #addresses: ReadonlyMap<NodeId, string>;
  readonly #configurations: EtcdConfigurations;

  /**
   * @param node the real member
   * @param addresses each member's advertised address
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
    for (const [name, id] of ids) this.#configurations.setName(String(id), name);
  }

  /** Returns a peer's current member ID. The real member assigns a new ID whenever it adds a peer. */
  idOf(name: NodeId): string {
    return this.#configurations.idOf(name) ?? '';
  }

  /**
   * Records a peer's member ID, taken from a message that the real member sent to that peer. Configuration
   * entries do not always reveal the ID, because a sole voter can add a member without replicating the entry.
   */
  setId(name: NodeId, id: string): void {
    this.#configurations.setName(id, name);
  }

  /**
   * Translates an RPC from the real member into the lab's format. Each configuration change is extended with
   * the full member list that results from it.
   */
  read(call: Call): Call {
    return call.type === 'AppendEntries' ? this.#configurations.ofEntries(call) : call;
  }

  /**
   * Translates an RPC from a fake peer into etcd's format. Each full member list becomes a change to one
   * member.
   * @throws Untranslatable if a configuration cannot be reached by a single etcd change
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
    // Build the JSON manually, because the 64-bit ID does not fit in a JavaScript number.
    const member = `{"id":${nodeId},"peerURLs":["http://${this.#addresses.get(name)}"],"isLearner":${is === 'learner'},"isPromote":${was === 'learner'}}`;
    const type = { voter: changes.addVoter, learner: changes.addLearner, none: changes.remove }[is];
    const own = writeConfChange({ type, nodeId, context: Buffer.from(member) }).toString('latin1');
    return { command: null, kind: changeKind, own };
  }
}

/** etcd derives a member ID from a hash of the member's URL and the cluster token. */
const idFrom = (content: string | Buffer): bigint => hash('sha1', content, 'buffer').readBigUInt64BE();

/** etcd derives the cluster ID from a hash of the sorted IDs of the initial members. */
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
