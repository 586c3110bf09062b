/**
 * Translates between the RPCs of `docs/reference/rpc.md` and etcd's messages. etcd's messages have no request IDs, so a
 * response is matched to its RPC by message type, term and log index.
 */
import type { RpcResponse, Call, InstallSnapshot, LogEntry } from '../../../formats/history/rpc.ts';
import type { RaftpbEntry, RaftpbMessage } from './raftpb.ts';

/** The values of etcd's `MessageType`. */
export const types = {
  prop: 2,
  app: 3,
  appResp: 4,
  vote: 5,
  voteResp: 6,
  snap: 7,
  heartbeat: 8,
  heartbeatResp: 9,
  timeoutNow: 14,
  readIndex: 15,
  readIndexResp: 16,
  preVote: 17,
  preVoteResp: 18,
};
/** The context that marks a vote request as part of a leadership transfer. */
const transfer = Buffer.from('CampaignTransfer');
const logBeginning = { prevLogIndex: 0, prevLogTerm: 0 };

/**
 * Builds a placeholder for the request to which this etcd message responds. Only the RPC type and the term
 * are derived from the response; the other fields are made up.
 */
export function callInferredFrom({ type, term }: RaftpbMessage): Call | undefined {
  switch (type) {
    case types.voteResp:
      return { type: 'RequestVote', term, lastLogIndex: 0, lastLogTerm: 0 };
    case types.appResp:
      return { type: 'AppendEntries', term, ...logBeginning, entries: [{ term }], leaderCommit: 0 };
    case types.heartbeatResp:
      return { type: 'AppendEntries', term, ...logBeginning, entries: [], leaderCommit: 0 };
    default:
      return undefined;
  }
}

/** @param isHeartbeat whether to send an AppendEntries as etcd's separate heartbeat message */
export function writeCall(call: Call, isHeartbeat: boolean): Partial<RaftpbMessage> {
  const { term } = call;
  switch (call.type) {
    case 'RequestVote': {
      const last = { index: call.lastLogIndex, logTerm: call.lastLogTerm };
      // On the wire, a pre-vote carries the candidate's next term, while `call.term` is its current term.
      if (call.preVote === true) return { type: types.preVote, term: term + 1, ...last };
      return { type: types.vote, term, ...last, ...(call.transfer === true && { context: transfer }) };
    }
    case 'AppendEntries': {
      const { prevLogIndex: index, prevLogTerm: logTerm, leaderCommit: commit } = call;
      // Cap the commit index, because an etcd member panics if a heartbeat's commit index is beyond the end
      // of its log.
      if (isHeartbeat) return { type: types.heartbeat, term, commit: Math.min(commit, index) };
      const entries = call.entries.map((entry, at) => writeEntry(entry, index + 1 + at));
      return { type: types.app, term, index, logTerm, entries, commit };
    }
    case 'InstallSnapshot': {
      const { confState, state } = call as InstallSnapshot & Own;
      const metadata = {
        confState: bytes(confState),
        index: call.lastIncludedIndex,
        term: call.lastIncludedTerm,
      };
      return { type: types.snap, term, snapshot: { data: bytes(state), metadata } };
    }
    case 'TimeoutNow':
      return { type: types.timeoutNow, term };
    case 'ReadIndex':
      return { type: types.readIndex, entries: [writeEntry({ term: 0, command: { data: 'read' } }, 0)] };
  }
}

/**
 * Converts an etcd message to an RPC. Returns undefined for responses, and for message types that have no
 * equivalent in the Raft paper.
 * @param database the contents of etcd's database file, which follows a snapshot message
 */
export function readCall(message: RaftpbMessage, database = ''): Call | undefined {
  const { type, term, index, logTerm, commit, snapshot, context } = message;
  const last = { lastLogIndex: index, lastLogTerm: logTerm };
  switch (type) {
    case types.vote:
      return { type: 'RequestVote', term, ...last, transfer: context.equals(transfer) };
    case types.preVote:
      return { type: 'RequestVote', term: term - 1, ...last, preVote: true };
    case types.app: {
      const position = { prevLogIndex: index, prevLogTerm: logTerm, leaderCommit: commit };
      return { type: 'AppendEntries', term, ...position, entries: message.entries.map(readEntry) };
    }
    case types.heartbeat:
      return { type: 'AppendEntries', term, ...logBeginning, entries: [], leaderCommit: commit };
    case types.snap: {
      if (snapshot === null) return undefined;
      const { metadata, data } = snapshot;
      const own: Own = { confState: text(metadata.confState), state: text(data) };
      return {
        type: 'InstallSnapshot',
        term,
        offset: 0,
        done: true,
        data: database,
        ...own,
        lastIncludedIndex: metadata.index,
        lastIncludedTerm: metadata.term,
      };
    }
    case types.timeoutNow:
      return { type: 'TimeoutNow', term };
    case types.readIndex:
      return { type: 'ReadIndex', term };
    default:
      return undefined;
  }
}

/** Converts an RPC response to an etcd message. `request` is the etcd message that it responds to. */
export function writeResponse(
  request: RaftpbMessage,
  response: RpcResponse,
): Partial<RaftpbMessage> | undefined {
  const { type, index, entries, context, snapshot } = request;
  const { term, success, voteGranted, index: readable } = response;
  const reject = voteGranted !== true;
  switch (type) {
    case types.vote:
      return { type: types.voteResp, term, reject };
    case types.preVote:
      return { type: types.preVoteResp, term: reject ? term : request.term, reject };
    case types.app:
      if (success !== true) return { type: types.appResp, term, index, reject: true };
      return { type: types.appResp, term, index: index + entries.length, reject: false };
    case types.heartbeat:
      return { type: types.heartbeatResp, term, context };
    case types.snap:
      return { type: types.appResp, term, index: snapshot?.metadata.index ?? 0 };
    case types.readIndex:
      return typeof readable === 'number'
        ? { type: types.readIndexResp, term, index: readable, entries }
        : undefined;
    default:
      return undefined;
  }
}

/** Returns undefined if the message is not a response to this RPC. */
export function readResponse(
  message: RaftpbMessage,
  call: Call,
  isHeartbeat: boolean,
): RpcResponse | undefined {
  const { type, term, index, reject } = message;
  switch (call.type) {
    case 'RequestVote': {
      const isPreVote = call.preVote === true;
      if (type !== (isPreVote ? types.preVoteResp : types.voteResp)) return undefined;
      // etcd does not respond to a vote request from an earlier term. So a response with a different term
      // must belong to a different request.
      if (!isPreVote && term !== call.term) return undefined;
      if (isPreVote && !reject) return { term: call.term, voteGranted: true, isTermInferred: true };
      return { term, voteGranted: !reject };
    }
    case 'AppendEntries': {
      // A member with a higher term rejects with an empty append response, even if the request was a
      // heartbeat.
      if (type === types.appResp && term > call.term) return { term, success: false };
      if (term < call.term) return undefined;
      if (isHeartbeat)
        return type === types.heartbeatResp ? { term, success: term === call.term } : undefined;
      if (type !== types.appResp || (reject ? index !== call.prevLogIndex : index < call.prevLogIndex))
        return undefined;
      // Use the match index that the response reports, which may differ from the index of the last entry
      // sent. If an append starts before the member's commit index, etcd ignores the entries and reports the
      // commit index.
      return reject ? { term, success: false } : { term, success: true, matchIndex: index };
    }
    case 'InstallSnapshot':
      return type === types.appResp ? { term } : undefined;
    case 'ReadIndex':
      return type === types.readIndexResp ? { term: call.term, index } : undefined;
    case 'TimeoutNow':
      return undefined;
  }
}

/** Opaque fields of an etcd snapshot, which the lab passes on unchanged. */
interface Own {
  readonly confState: string;
  readonly state: string;
}

/**
 * Converts an etcd log entry. The data of an entry that is not a command, such as a configuration change, is
 * kept as opaque bytes in the field `own`.
 */
function readEntry({ type, term, data }: RaftpbEntry): LogEntry {
  if (type === 0 && data.length > 0) return { term, command: { data: text(data) } };
  return { term, command: null, kind: type, own: text(data) };
}

function writeEntry({ term, command, kind = 0, own = '' }: LogEntry, index: number): RaftpbEntry {
  const data = (command as { readonly data: string } | null | undefined)?.data ?? own;
  return { type: Number(kind), term, index, data: bytes(data as string) };
}

const text = (value: Buffer): string => value.toString('latin1');
const bytes = (value: string): Buffer => Buffer.from(value, 'latin1');
