/**
 * The calls between nodes, by the names of the paper: `docs/rpc.md` as types, and as a check of a node's
 * messages.
 */
import * as z from 'zod';

const natural = z.int().min(0);
const names = z.array(z.string());

/** Fields of the node's own stay in all of these, so that they can be repeated to it as they were. */
const configuration = z.looseObject({
  voters: names,
  learners: names,
  joint: z.looseObject({ outgoing: names }).nullish(),
});
const entry = z.looseObject({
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
    entries: z.array(entry),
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
export const callSchema = z.discriminatedUnion('type', [
  calls.RequestVote,
  calls.AppendEntries,
  calls.InstallSnapshot,
  calls.TimeoutNow,
  calls.ReadIndex,
]);
export const answerSchema = z.looseObject({
  term: natural,
  voteGranted: z.boolean().optional(),
  success: z.boolean().optional(),
  matchIndex: natural.optional(),
  nextOffset: natural.optional(),
  index: natural.nullish(),
});

export type Configuration = z.infer<typeof configuration>;
export type LogEntry = z.infer<typeof entry>;
export type RequestVote = z.infer<typeof calls.RequestVote>;
export type AppendEntries = z.infer<typeof calls.AppendEntries>;
export type InstallSnapshot = z.infer<typeof calls.InstallSnapshot>;
/** A request, without its `id` and its sender. */
export type Call = z.infer<typeof callSchema>;
/** An answer, without `re`. */
export type Answer = z.infer<typeof answerSchema>;

const line = z.union([
  z.looseObject({ type: z.string(), id: natural, from: z.string() }),
  z.looseObject({ re: natural }),
]);

export type RpcLine =
  | { readonly kind: 'call'; readonly id: number; readonly from: string; readonly call: Call }
  /** A call that only the node's own kind knows. */
  | { readonly kind: 'own-call' }
  | { readonly kind: 'answer'; readonly re: number; readonly answer: Answer };

/** Reads one line. Throws an error that names the field that is not as `docs/rpc.md` says. */
export function readRpcLine(text: string): RpcLine {
  const value = line.parse(JSON.parse(text));
  if ('re' in value) return { kind: 'answer', re: value.re as number, answer: answerSchema.parse(value) };
  const { type, id, from } = value as { type: string; id: number; from: string };
  if (!isCall(type)) return { kind: 'own-call' };
  return { kind: 'call', id, from, call: callSchema.parse(value) };
}

/** Whether it is one of the paper's calls, and not one that only the node's own kind knows. */
export function isCall(type: string): boolean {
  return type in calls;
}
