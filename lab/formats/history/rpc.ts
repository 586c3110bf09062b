/** Types and schemas for the RPCs between nodes (`docs/reference/rpc.md`). The names follow the Raft paper. */
import * as z from 'zod';
import { excerpt } from '../../support/excerpt.ts';

const natural = z.int().min(0);
const names = z.array(z.string());

/** These schemas preserve unknown fields, so that a node's messages can be replayed to it unchanged. */
const configuration = z.looseObject({
  voters: names,
  learners: names,
  joint: z.looseObject({ outgoing: names }).nullish(),
});
export const logEntrySchema = z.looseObject({
  term: natural,
  command: z.unknown().optional(),
  configuration: configuration.optional(),
});

const calls = {
  RequestVote: z.looseObject({
    type: z.literal('RequestVote'),
    term: natural,
    lastLogIndex: natural,
    lastLogTerm: natural,
    preVote: z.boolean().optional(),
    transfer: z.boolean().optional(),
  }),
  AppendEntries: z.looseObject({
    type: z.literal('AppendEntries'),
    term: natural,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: z.array(logEntrySchema),
    leaderCommit: natural,
  }),
  InstallSnapshot: z.looseObject({
    type: z.literal('InstallSnapshot'),
    term: natural,
    lastIncludedIndex: natural,
    lastIncludedTerm: natural,
    offset: natural,
    data: z.string(),
    done: z.boolean(),
    configuration: configuration.extend({ index: natural }).optional(),
  }),
  TimeoutNow: z.looseObject({ type: z.literal('TimeoutNow'), term: natural }),
  ReadIndex: z.looseObject({ type: z.literal('ReadIndex'), term: natural }),
};
export const rpcRequestSchema = z.discriminatedUnion('type', [
  calls.RequestVote,
  calls.AppendEntries,
  calls.InstallSnapshot,
  calls.TimeoutNow,
  calls.ReadIndex,
]);
export const rpcResponseSchema = z.looseObject({
  term: natural,
  voteGranted: z.boolean().optional(),
  success: z.boolean().optional(),
  matchIndex: natural.optional(),
  nextOffset: natural.optional(),
  index: natural.nullish(),
  /**
   * Set if the library's response does not state the responder's term. `term` is then the lab's estimate, and
   * is not evidence.
   */
  isTermInferred: z.literal(true).optional(),
});

export type Configuration = z.infer<typeof configuration>;
export type LogEntry = z.infer<typeof logEntrySchema>;
export type RequestVote = z.infer<typeof calls.RequestVote>;
export type AppendEntries = z.infer<typeof calls.AppendEntries>;
export type InstallSnapshot = z.infer<typeof calls.InstallSnapshot>;
/** A request, without its `id` and sender. */
export type Call = z.infer<typeof rpcRequestSchema>;
/** A response, without the field `re`, which holds the id of its request. */
export type RpcResponse = z.infer<typeof rpcResponseSchema>;

const requestLine = z.looseObject({ type: z.string(), id: natural, from: z.string() });
const responseLine = z.looseObject({ re: natural });
const line = z.union([requestLine, responseLine]);

const compile = () => ({
  line: z.compile(line),
  request: z.compile(rpcRequestSchema),
  response: z.compile(rpcResponseSchema),
});
/** Compiled on first use, because most commands parse no RPC. */
let compiled: ReturnType<typeof compile> | undefined;

export type RpcLine =
  | { readonly kind: 'call'; readonly id: number; readonly from: string; readonly call: Call }
  /** An implementation-specific RPC that `docs/reference/rpc.md` does not define. */
  | { readonly kind: 'own-call' }
  | { readonly kind: 'answer'; readonly re: number; readonly answer: RpcResponse };

/**
 * Parses one line of the peer protocol. If it violates `docs/reference/rpc.md`, throws an error that names the field.
 */
export function readRpcLine(text: string): RpcLine {
  compiled ??= compile();
  const json: unknown = JSON.parse(text);
  try {
    const value = compiled.line.parse(json);
    if ('re' in value)
      return { kind: 'answer', re: value.re as number, answer: compiled.response.parse(value) };
    const { type, id, from } = value as { type: string; id: number; from: string };
    if (!isCall(type)) return { kind: 'own-call' };
    return { kind: 'call', id, from, call: compiled.request.parse(value) };
  } catch (error) {
    throw new Error(describeMalformed(json), { cause: error });
  }
}

/** Names what keeps a message from being one of `docs/reference/rpc.md`: 'a request without the field "type"'. */
export function describeMalformed(message: unknown): string {
  if (typeof message !== 'object' || message === null) return 'a message that is not an object';
  const isResponse = 're' in message;
  const [issue] = (isResponse ? [responseLine, rpcResponseSchema] : [requestLine, rpcRequestSchema]).flatMap(
    (schema) => schema.safeParse(message, { reportInput: true }).error?.issues ?? [],
  );
  const [field, type] = [issue?.path.join('.'), 'type' in message ? message.type : undefined];
  if (field === 'type' && type !== undefined) return `a request of the unknown type ${JSON.stringify(type)}`;
  const subject = isResponse ? 'a response' : typeof type === 'string' ? `the request ${type}` : 'a request';
  return issue?.input === undefined
    ? `${subject} without the field "${field}"`
    : `${subject} with the invalid value ${excerpt(JSON.stringify(issue.input))} in its field "${field}"`;
}

/** Returns undefined if the value is no valid request. */
export function parseCall(value: unknown): Call | undefined {
  return (compiled ??= compile()).request.safeParse(value).data;
}

/** Returns undefined if the value is no valid response. */
export function parseRpcResponse(value: unknown): RpcResponse | undefined {
  return (compiled ??= compile()).response.safeParse(value).data;
}

/** Returns whether `docs/reference/rpc.md` defines an RPC of this type. */
export function isCall(type: string): boolean {
  return type in calls;
}
