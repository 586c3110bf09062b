/**
 * The format of `nodes/messages.jsonl`: the RPCs (`docs/reference/rpc.md`) that the lab captured between nodes, one
 * message per line. The lab records each message before it forwards it, so the file is in causal order.
 */
import * as z from 'zod';
import { parseJson } from '../../support/parse-json.ts';
import { rpcResponseSchema, rpcRequestSchema, type RpcResponse, type Call } from './rpc.ts';

/** Nanoseconds since the start of the run. */
const time = z.number().min(0);
/** Set if an injected fault dropped the message. */
const lost = z.literal(true).optional();
/**
 * A captured request. Its `id` is unique within the run. The command of each log entry is stored as truncated
 * JSON text.
 */
const requestLine = z.object({
  time,
  from: z.string(),
  to: z.string(),
  id: z.int(),
  call: rpcRequestSchema,
  lost,
});
/**
 * A captured response. `re` is the `id` of its request. A request can have several responses, because a fault
 * can duplicate the request, and because identical heartbeats are stored only once.
 */
const responseLine = z.object({ time, re: z.int(), answer: rpcResponseSchema, lost });
const messageLine = z.union([
  requestLine,
  responseLine,
  /** The request with this `id` reached a running node. Only simulators know that, and they record it every time. */
  z.object({ time, delivered: z.int() }),
  /**
   * The number of redundant heartbeats and responses since the previous line. They are counted but not
   * stored.
   */
  z.object({ time, beats: z.int() }),
  /**
   * Marks a gap in the capture, with its cause. Messages may be missing from here on, so the absence of a
   * message proves nothing.
   */
  z.object({ time, unheard: z.string() }),
]);
export type MessageLine = z.infer<typeof messageLine>;

/**
 * Stored commands and snapshot data are truncated to this length. It leaves room for the value of a write.
 */
const storedLengthMax = 200;

/**
 * Returns the stored form of a request: commands are truncated, and implementation-specific fields are
 * dropped.
 */
export function compactRequest(call: Call): Call {
  const { type, term } = call;
  switch (type) {
    case 'RequestVote': {
      const { lastLogIndex, lastLogTerm, preVote, transfer } = call;
      return { type, term, lastLogIndex, lastLogTerm, preVote, transfer };
    }
    case 'AppendEntries': {
      const { prevLogIndex, prevLogTerm, leaderCommit } = call;
      const entries = call.entries.map(({ term, command, configuration }) =>
        configuration === undefined
          ? { term, command: JSON.stringify(command ?? null).slice(0, storedLengthMax) }
          : { term, configuration },
      );
      return { type, term, prevLogIndex, prevLogTerm, entries, leaderCommit };
    }
    case 'InstallSnapshot': {
      const { lastIncludedIndex, lastIncludedTerm, offset, data, done, configuration } = call;
      return {
        type,
        term,
        lastIncludedIndex,
        lastIncludedTerm,
        offset,
        done,
        configuration,
        data: data.slice(0, storedLengthMax),
      };
    }
    case 'TimeoutNow':
    case 'ReadIndex':
      return { type, term };
  }
}

/** Returns the stored form of a response, without implementation-specific fields. */
export function compactResponse({
  term,
  voteGranted,
  success,
  matchIndex,
  nextOffset,
  index,
  isTermInferred,
}: RpcResponse): RpcResponse {
  return { term, voteGranted, success, matchIndex, nextOffset, index, isTermInferred };
}

export const messagesFile = 'messages.jsonl';

/**
 * Parses the captured messages up to the first invalid line, and describes that line in `problem`. A
 * truncated last line is ignored.
 */
export function readMessages(text: string): {
  readonly passed: readonly MessageLine[];
  readonly problem?: string;
} {
  const lines = text.split('\n');
  const schema = z.compile(messageLine);
  const read: MessageLine[] = [];
  // The text after the last newline is empty, or was still being written when the lab exited.
  for (const [at, line] of lines.slice(0, -1).entries()) {
    const { data } = schema.safeParse(parseJson(line));
    if (data === undefined)
      return { passed: read, problem: `${messagesFile}, line ${at + 1}, is not a valid captured message` };
    read.push(data);
  }
  return { passed: read };
}
