/**
 * Translates between the RPCs of `docs/reference/rpc.md` and those of hashicorp/raft, protocol version 3 (`commands.go`
 * and `net_transport.go` of the library). Some of the library's messages carry no term, so this module
 * remembers each node's latest term and fills it in.
 */
import type { RpcResponse, Call, Configuration, LogEntry } from '../../../formats/history/rpc.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { pack, Unpacker, type PackedFields, type PackedValue } from './msgpack.ts';
import { readSnapshotData } from './snapshot-data.ts';

/** The RPC types, indexed by the byte that starts an RPC. */
const types = ['AppendEntries', 'RequestVote', 'InstallSnapshot', 'TimeoutNow', 'RequestPreVote'] as const;
const entryTypes = { command: 0, noOp: 1, configuration: 5 };
const protocolVersion = 3;
const none = Buffer.of();

export class Messages {
  readonly #addresses: ReadonlyMap<NodeId, string>;
  /** The highest term that each node is known to have reached. */
  readonly #terms = new Map<NodeId, number>();
  /** The last term in which each node has led. It may be deposed before its TimeoutNow is sent. */
  readonly #termsLed = new Map<NodeId, number>();

  /** @param addresses each node's advertised address */
  constructor(addresses: ReadonlyMap<NodeId, string>) {
    this.#addresses = addresses;
  }

  /** @param node the sender of the RPC */
  readCall(from: Unpacker, node: NodeId): Call {
    const type = types[from.byte()];
    if (type === undefined)
      throw new Error('an RPC starts with a type byte that hashicorp/raft does not define');
    const fields = from.fields();
    const term = number(fields.Term);
    const last = { lastLogIndex: number(fields.LastLogIndex), lastLogTerm: number(fields.LastLogTerm) };
    switch (type) {
      case 'RequestVote':
        this.#noteTerm(node, term);
        return { type, term, ...last, transfer: fields.LeadershipTransfer === true };
      case 'RequestPreVote':
        // hashicorp/raft puts the candidate's next term into a pre-vote. The lab's RPC format uses the
        // candidate's current term.
        this.#noteTerm(node, term - 1);
        return { type: 'RequestVote', term: term - 1, ...last, preVote: true };
      case 'AppendEntries': {
        this.#termsLed.set(node, Math.max(this.#termsLed.get(node) ?? 0, term));
        const entries = ((fields.Entries ?? []) as readonly PackedFields[]).map(readEntry);
        const position = {
          prevLogIndex: number(fields.PrevLogEntry),
          prevLogTerm: number(fields.PrevLogTerm),
        };
        return { type, term, ...position, entries, leaderCommit: number(fields.LeaderCommitIndex) };
      }
      case 'InstallSnapshot': {
        const { voters, learners } = readConfiguration(fields.Configuration);
        const size = number(fields.Size);
        const data = readSnapshotData(from, size);
        return {
          type,
          term,
          offset: 0,
          done: true,
          lastIncludedIndex: last.lastLogIndex,
          lastIncludedTerm: last.lastLogTerm,
          data: data.toString('latin1'),
          ...(data.length !== size && { uncompressedSize: size }),
          configuration: { voters, learners, index: number(fields.ConfigurationIndex) },
        };
      }
      case 'TimeoutNow':
        return { type, term: this.#termsLed.get(node) ?? this.#termOf(node) };
    }
  }

  writeResponse(from: NodeId, call: Call, response: RpcResponse): Buffer {
    return Buffer.concat([pack(none), pack({ ...this.#header(from), ...responseFields(call, response) })]);
  }

  writeCall(from: NodeId, call: Call, isHeartbeat: boolean): Buffer {
    const { term: Term } = call;
    const written = (type: (typeof types)[number], fields: PackedFields = {}): Buffer =>
      Buffer.concat([Buffer.of(types.indexOf(type)), pack({ ...this.#header(from), ...fields })]);
    const Leader = this.#address(from);
    switch (call.type) {
      case 'RequestVote': {
        const last = { LastLogIndex: call.lastLogIndex, LastLogTerm: call.lastLogTerm };
        if (call.preVote === true) return written('RequestPreVote', { Term: Term + 1, ...last });
        const LeadershipTransfer = call.transfer === true;
        return written('RequestVote', { Term, Candidate: Leader, ...last, LeadershipTransfer });
      }
      case 'AppendEntries': {
        // A heartbeat has no previous log index, entries or commit index. The library handles such RPCs
        // outside its main loop.
        const { prevLogIndex, prevLogTerm, leaderCommit, entries } = isHeartbeat ? heartbeat : call;
        return written('AppendEntries', {
          Term,
          Leader,
          PrevLogEntry: prevLogIndex,
          PrevLogTerm: prevLogTerm,
          Entries: entries.map((entry, at) => this.#writeEntry(entry, prevLogIndex + 1 + at)),
          LeaderCommitIndex: leaderCommit,
        });
      }
      case 'InstallSnapshot': {
        const data = Buffer.from(call.data, 'latin1');
        const { configuration = { voters: [...this.#addresses.keys()], learners: [], index: 1 } } = call;
        const fields = {
          SnapshotVersion: 1,
          Term,
          Leader,
          Size: Number(call.uncompressedSize ?? data.length),
          LastLogIndex: call.lastIncludedIndex,
          LastLogTerm: call.lastIncludedTerm,
          Configuration: this.#writeConfiguration(configuration),
          ConfigurationIndex: configuration.index,
        };
        return Buffer.concat([written('InstallSnapshot', fields), data]);
      }
      case 'TimeoutNow':
        return written('TimeoutNow');
      case 'ReadIndex':
        throw new Error('hashicorp/raft has no ReadIndex RPC');
    }
  }

  /** @param node the sender of the response */
  readResponse(from: Unpacker, call: Call, node: NodeId): RpcResponse {
    const problem = from.text();
    const fields = from.fields();
    const response = { ...this.#termIn(fields, call, node), ...(problem !== '' && { problem }) };
    if (call.type === 'RequestVote') return { ...response, voteGranted: fields.Granted === true };
    if (call.type === 'AppendEntries') return { ...response, success: fields.Success === true };
    // A rejected snapshot must be resent from the start.
    return call.type === 'InstallSnapshot' && fields.Success !== true
      ? { ...response, nextOffset: 0 }
      : response;
  }

  /** Returns the term that a response states, or else the last known term of `node`. */
  #termIn({ Term }: PackedFields, call: Call, node: NodeId): Pick<RpcResponse, 'term' | 'isTermInferred'> {
    if (Term === undefined) return { term: this.#termOf(node), isTermInferred: true };
    const term = number(Term);
    // A response to a pre-vote repeats the proposed term if the voter's own term is lower.
    if (call.type === 'RequestVote' && call.preVote === true && term === call.term + 1)
      return { term: Math.min(this.#termOf(node), term), isTermInferred: true };
    this.#noteTerm(node, term);
    return { term };
  }

  #termOf(node: NodeId): number {
    return this.#terms.get(node) ?? 0;
  }

  #noteTerm(node: NodeId, term: number): void {
    this.#terms.set(node, Math.max(this.#termOf(node), term));
  }

  #header(from: NodeId): PackedFields {
    return { ProtocolVersion: protocolVersion, ID: Buffer.from(from), Addr: this.#address(from) };
  }

  #address(node: NodeId): Buffer {
    return Buffer.from(this.#addresses.get(node) ?? node);
  }

  #writeEntry({ term: Term, command, configuration, kind }: LogEntry, Index: number): PackedFields {
    if (configuration !== undefined) {
      const Data = this.#writeConfiguration(configuration);
      return { Index, Term, Type: entryTypes.configuration, Data };
    }
    if (command === null || command === undefined)
      return { Index, Term, Type: Number(kind ?? entryTypes.noOp), Data: null };
    const { data, extensions } = command as { readonly data: string; readonly extensions: string };
    return { Index, Term, Type: entryTypes.command, Data: bytes(data), Extensions: bytes(extensions) };
  }

  #writeConfiguration({ voters, learners }: Configuration): Buffer {
    const servers = (names: readonly NodeId[], Suffrage: number): PackedFields[] =>
      names.map((name) => ({ Suffrage, ID: Buffer.from(name), Address: this.#address(name) }));
    return pack({ Servers: [...servers(voters, 0), ...servers(learners, 1)] });
  }
}

const heartbeat = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };

function responseFields(call: Call, response: RpcResponse): PackedFields {
  const { term: Term, success: Success = false, voteGranted: Granted = false } = response;
  switch (call.type) {
    case 'RequestVote':
      return { Term: call.preVote === true ? Math.max(Term, call.term + 1) : Term, Granted };
    case 'AppendEntries': {
      // The leader resumes replication after this index.
      const LastLog = Success ? call.prevLogIndex + call.entries.length : Math.max(0, call.prevLogIndex - 1);
      return { Term, Success, LastLog, NoRetryBackoff: !Success };
    }
    case 'InstallSnapshot':
      return { Term, Success: Term === call.term };
    case 'TimeoutNow':
    case 'ReadIndex':
      return {};
  }
}

function readEntry({ Term, Type, Data, Extensions }: PackedFields): LogEntry {
  const term = number(Term);
  if (Type === entryTypes.configuration) return { term, configuration: readConfiguration(Data) };
  if (Type !== entryTypes.command) return { term, command: null, kind: Type };
  return { term, command: { data: text(Data), extensions: text(Extensions) } };
}

function readConfiguration(data: PackedValue | undefined): Configuration {
  const { Servers } = new Unpacker(Buffer.from((data ?? none) as Uint8Array)).fields();
  const servers = (Servers ?? []) as readonly PackedFields[];
  const named = (isVoter: boolean): NodeId[] =>
    servers.filter(({ Suffrage }) => (number(Suffrage) === 0) === isVoter).map(({ ID }) => text(ID));
  return { voters: named(true), learners: named(false) };
}

const number = (value: PackedValue | undefined): number => Number(value ?? 0);
const text = (value: PackedValue | undefined): string =>
  Buffer.from((value ?? none) as Uint8Array).toString('latin1');
const bytes = (value: string): Buffer | null => (value === '' ? null : Buffer.from(value, 'latin1'));
