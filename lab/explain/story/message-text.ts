/** The words for a message between nodes, in the steps of a failure. */
import type { Call, Configuration, LogEntry, RpcResponse } from '../../formats/history/rpc.ts';

/** Returns the write that an entry encodes, if that is known. */
type WriteIn = (
  entry: LogEntry,
) => { readonly key: string; readonly value: string; readonly request?: string } | undefined;

export const refused = 'refused';

export function describeRequest(call: Call, writeIn?: WriteIn): string {
  const { type, term } = call;
  const head = `${type} term ${term}`;
  switch (call.type) {
    case 'RequestVote':
      return `${head}${call.preVote === true ? ' (pre-vote)' : ''}, log ends at ${call.lastLogIndex} (term ${call.lastLogTerm})`;
    case 'AppendEntries':
      return `${head}, after ${call.prevLogIndex} (term ${call.prevLogTerm}), ${describeEntries(call.entries, writeIn)}, commit ${call.leaderCommit}`;
    case 'InstallSnapshot':
      return `${head}, up to ${call.lastIncludedIndex} (term ${call.lastIncludedTerm}), ${call.data.length} characters at offset ${call.offset}${call.done ? ', last chunk' : ''}`;
    case 'TimeoutNow':
    case 'ReadIndex':
      return head;
  }
}

/** @param call the request, if it is known */
export function describeResponse(response: RpcResponse, call?: Call): string {
  const { term, voteGranted, success, matchIndex, nextOffset, index } = response;
  const vote = call?.type === 'RequestVote' && call.preVote === true ? 'pre-vote' : 'vote';
  const says = [
    voteGranted === undefined ? undefined : voteGranted ? `${vote} granted` : `no ${vote}`,
    success === undefined ? undefined : success ? 'success' : refused,
    matchIndex === undefined ? undefined : `up to ${matchIndex}`,
    nextOffset === undefined ? undefined : `next offset ${nextOffset}`,
    index === undefined ? undefined : `index ${index}`,
  ].filter((part) => part !== undefined);
  return [`term ${term}`, ...says].join(', ');
}

const commandsShown = 3;
const termsShown = 3;

function describeEntries(entries: readonly LogEntry[], writeIn?: WriteIn): string {
  if (entries.length === 0) return 'no entries';
  const runs = [...Map.groupBy(entries, ({ term }) => term)].map(
    ([term, run]) => `[${describeCommands(run, writeIn)}] of term ${term}`,
  );
  const between = `entries of ${runs.length - 2} more terms`;
  return (runs.length <= termsShown ? runs : [runs[0], between, runs.at(-1)]).join(', ');
}

function describeCommands(entries: readonly LogEntry[], writeIn?: WriteIn): string {
  const describe = (some: readonly LogEntry[]): string[] =>
    some.map((entry) => describeCommand(entry, writeIn));
  const shown =
    entries.length <= commandsShown
      ? describe(entries)
      : [...describe(entries.slice(0, 1)), `${entries.length - 2} more`, ...describe(entries.slice(-1))];
  return shown.join(', ');
}

const commandShown = 40;
const valueShown = 10;
const shortened = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length)}…` : text;

function describeConfiguration({ voters, learners, joint }: Configuration): string {
  const old = joint ? `joint: old voters ${joint.outgoing.join(' ')} and new ` : '';
  return `${old}voters ${voters.join(' ')}${learners.length === 0 ? '' : ` and learners ${learners.join(' ')}`}`;
}

/** Describes an entry's command: "x = two". A command that was not recorded is quoted in the node's encoding. */
export function describeCommand(entry: LogEntry, writeIn?: WriteIn): string {
  const { configuration, command = null } = entry;
  if (configuration !== undefined) return describeConfiguration(configuration);
  if (command === null) return 'no-op';
  const write = writeIn?.(entry);
  if (write === undefined) return shortened(JSON.stringify(command), commandShown);
  const request = write.request === undefined ? '' : ` (request ${write.request})`;
  return `${write.key} = ${shortened(write.value, valueShown)}${request}`;
}
