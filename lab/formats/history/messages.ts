/**
 * Messages between nodes that speak `docs/rpc.md`, as the lab read them on the links: a line for each, in
 * `nodes/messages.jsonl` of a run. A message stands after its causes, since the lab notes each message before
 * it passes it on.
 */
import * as z from 'zod';
import { parseJson } from '../../support/parse-json.ts';
import { answerSchema, callSchema, type Answer, type Call } from './rpc.ts';

/** Nanoseconds since the run began. */
const time = z.number().min(0);
/** A fault kept it from arriving. */
const lost = z.literal(true).optional();
/**
 * A request, whose `id` no other call of the run has. In place of the commands of its entries stands a short text
 * for each.
 */
const passedCall = z.object({ time, from: z.string(), to: z.string(), id: z.int(), call: callSchema, lost });
/**
 * The answer to an earlier call, whose `id` is `re`, from its receiver to its sender. A call that stands for equal heartbeats after
 * it, or that a fault repeated, has several.
 */
const passedAnswer = z.object({ time, re: z.int(), answer: answerSchema, lost });
const passed = z.union([
  passedCall,
  passedAnswer,
  /** The number of heartbeats and answers since the line before that said nothing new. They are counted and not kept. */
  z.object({ time, beats: z.int() }),
  /** From here on messages are missing, so that the rest of the record proves nothing. */
  z.object({ time, unheard: z.string() }),
]);
export type CallLine = z.infer<typeof passedCall>;
export type MessageLine = z.infer<typeof passed>;

/** Of a command and of a snapshot, a run keeps no more than this: enough for the value that a client writes. */
const shownMax = 200;

/** A call as a run keeps it: without fields of the node's own, and with the beginning of each command as text. */
export function shortCall(call: Call): Call {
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
          ? { term, command: JSON.stringify(command ?? null).slice(0, shownMax) }
          : { term, configuration },
      );
      return { type, term, prevLogIndex, prevLogTerm, entries, leaderCommit };
    }
    case 'InstallSnapshot': {
      const { lastIncludedIndex, lastIncludedTerm, offset, data, done, configuration } = call;
      return {
        ...{ type, term, lastIncludedIndex, lastIncludedTerm, offset, done, configuration },
        data: data.slice(0, shownMax),
      };
    }
    case 'TimeoutNow':
    case 'ReadIndex':
      return { type, term };
  }
}

/** An answer as a run keeps it, without fields of the node's own. */
export function compactResponse({
  term,
  voteGranted,
  success,
  matchIndex,
  nextOffset,
  index,
}: Answer): Answer {
  return { term, voteGranted, success, matchIndex, nextOffset, index };
}

export const messagesFile = 'messages.jsonl';

/**
 * Reads the messages up to the first line that the lab cannot have written, which `problem` names. The last line may be
 * cut short.
 */
export function readMessages(text: string): {
  readonly passed: readonly MessageLine[];
  readonly problem?: string;
} {
  const lines = text.split('\n');
  const read: MessageLine[] = [];
  // The text after the last line end is empty, or was being written when the lab ended.
  for (const [at, line] of lines.slice(0, -1).entries()) {
    const { data } = passed.safeParse(parseJson(line));
    if (data === undefined)
      return { passed: read, problem: `${messagesFile}, line ${at + 1}, is not as the lab writes it` };
    read.push(data);
  }
  return { passed: read };
}
