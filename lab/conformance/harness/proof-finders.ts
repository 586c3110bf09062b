/** Each finder returns the lines that show one fact about the node, such as what its log holds. */
import { lastPositionIn, matchIndexIn } from '../../check/invariants/messages/rpc-facts.ts';
import type { Call, LogEntry } from '../../formats/history/rpc.ts';
import { carriesEntries, isAppend, lastIndexIn, showsLeader } from './calls.ts';
import {
  type ProofLine,
  type Lines,
  type FoundLines,
  type LineFinder,
  isInput,
  isOutput,
  isRequest,
  isCall,
  isSnapshot,
  isCommand,
  isPoll,
  registerRequestOf,
  termOf,
  after,
  requestOf,
  responseTo,
  lastDistinct,
  lastOfEachPeer,
  broadcastOf,
} from './proof-lines.ts';

/** The faults, and what the other nodes did without messages. Their elections show in the terms of the messages. */
export function events(past: Lines): FoundLines {
  return lastDistinct(
    past.filter(({ entry }) => entry.kind === 'event' && entry.topic !== 'election'),
    Infinity,
  );
}

/** The test case's last attempts to provoke the node: a request, and delayed responses. */
export function probes(past: Lines): FoundLines {
  const delayed = past.filter((line) => line.isProbe && !isRequest(line));
  const last = lastOfEachPeer(delayed.filter(({ entry }) => entry.says === delayed.at(-1)?.entry.says));
  const probe = past.findLast((line) => line.isProbe && isRequest(line));
  return [probe, ...last];
}

/** The last conflicting append, and the entries that it replaces. */
export function conflict(past: Lines): FoundLines {
  const line = past.findLast(({ overwrites }) => overwrites !== undefined);
  return [line?.overwrites, line];
}

/** Enough for a snapshot in two chunks, and one chunk of another. */
const chunksShown = 3;

export function snapshots(past: Lines): FoundLines {
  return lastDistinct(
    past.filter((line) => isInput(line) && isCall(line, isSnapshot)),
    chunksShown,
  );
}

/** The last chunk that the node has sent, and the response to it. */
export function sentSnapshot(past: Lines): FoundLines {
  const sent = past.findLast((line) => isOutput(line) && isCall(line, isSnapshot));
  return [sent, responseTo(past, sent)];
}

/**
 * The appends that decide what the node's log holds: the last that it accepted, the one that reached furthest, and
 * the one that this overlaps.
 */
export function logInputs(past: Lines): FoundLines {
  const accepted = past.filter(
    (line) =>
      isOutput(line) &&
      line.response?.success === true &&
      line.call !== undefined &&
      carriesEntries(line.call),
  );
  const last = accepted.at(-1);
  const endOf = ({ call }: ProofLine): number => (call === undefined ? 0 : lastPositionIn(call).index);
  const further =
    last && accepted.findLast((line) => termOf(line) === termOf(last) && endOf(line) > endOf(last));
  const longest = further ?? last;
  const start = longest?.call !== undefined && isAppend(longest.call) ? longest.call.prevLogIndex : Infinity;
  const overlapped = accepted
    .slice(0, longest && accepted.indexOf(longest))
    .findLast((line) => endOf(line) > start && (longest === undefined || endOf(line) !== endOf(longest)));
  return [...conflict(past), overlapped, further, last];
}

/** The last append with another entry at an index that the witness has too. */
export const otherEntry: LineFinder = (past, { call, response }) => {
  if (call === undefined || response !== undefined || !isAppend(call)) return [];
  const differs = (other: Call): boolean =>
    isAppend(other) &&
    other.entries.some((entry, at) => {
      const own = call.entries[other.prevLogIndex + at - call.prevLogIndex];
      return (
        own !== undefined &&
        JSON.stringify([own.term, own.command]) !== JSON.stringify([entry.term, entry.command])
      );
    });
  return [past.findLast((line) => isCall(line, differs))];
};

const lastDeliveredEntries = (past: Lines): ProofLine | undefined =>
  past.findLast((line) => isCall(line, carriesEntries) && line.entry.isLost !== true);

/** A vote request or a vote also depends on the entries that the node has appended as the leader. */
export function logEnd(past: Lines): FoundLines {
  return [...logInputs(past), lastDeliveredEntries(past)];
}

/** A leader acknowledges its own entries to no peer. It does so by committing them, and by responding to the client. */
export const ownAcknowledgement: LineFinder = (past) => {
  const last = lastDeliveredEntries(past);
  if (last?.call === undefined || !isAppend(last.call) || !isOutput(last)) return [];
  const response = after(past, last).find((line) => isOutput(line) && registerRequestOf(line) !== undefined);
  return [response, firstCommit(past, last, lastIndexIn(last.call))];
};

interface SentEntry {
  readonly line: ProofLine;
  readonly entry: LogEntry;
  readonly index: number;
}

function entriesIn(lines: Lines): SentEntry[] {
  return lines.flatMap((line) => {
    const { call } = line;
    if (call === undefined || !isAppend(call) || !isRequest(line)) return [];
    return call.entries.map((entry, at) => ({ line, entry, index: call.prevLogIndex + 1 + at }));
  });
}

const positionOf = ({ index, entry }: SentEntry): string => `${index} ${entry.term}`;

/** The first append, from `from` on, whose commit index has reached `index`. */
function firstCommit(lines: Lines, from: ProofLine, index: number): ProofLine | undefined {
  return [from, ...after(lines, from)].find((line) =>
    isCall(line, (call) => isAppend(call) && call.leaderCommit >= index),
  );
}

/** Enough for a joint configuration with the ones before and after it, and for the requests that lead to them. */
const changesShown = 3;

/** The configuration entries, as the node first sent or last received them, and the commit of the last one. */
export function configurations(past: Lines): FoundLines {
  const copies = entriesIn(past).filter(({ entry }) => entry.configuration !== undefined);
  const shown = [...Map.groupBy(copies, positionOf).values()]
    .flatMap((same) => same.findLast(({ line }) => isInput(line)) ?? same.slice(0, 1))
    .slice(-changesShown);
  const last = shown.at(-1);
  return [
    ...shown.flatMap(({ line }) => [line, ...broadcastOf(past, line)]),
    last && firstCommit(past, last.line, last.index),
  ];
}

/** What the operator has asked for: snapshots, membership changes and transfers. */
export function commands(past: Lines): FoundLines {
  return lastDistinct(
    past.filter((line) => isCommand(line) && isRequest(line)),
    changesShown,
  );
}

const matchOf = ({ call, response }: ProofLine): number | undefined =>
  call && response && matchIndexIn(call, response);

/** The responses that tell the node, as the leader of `term`, how far a peer's log matches its own. */
function successesIn(past: Lines, term: number): Lines {
  return past.filter((line) => isInput(line) && line.call?.term === term && matchOf(line) !== undefined);
}

/** How the node, as the leader of `term`, has sent the entry at `index`, and who has acknowledged it. */
function replication(past: Lines, term: number, index: number): FoundLines {
  const sent = past.find(
    (line) =>
      isOutput(line) &&
      isCall(
        line,
        (call) =>
          isAppend(call) && call.term === term && call.prevLogIndex < index && lastIndexIn(call) >= index,
      ),
  );
  const acknowledgements = successesIn(past, term).filter((line) => (matchOf(line) ?? 0) >= index);
  return [...broadcastOf(past, sent), ...lastOfEachPeer(acknowledgements.toReversed())];
}

/** The last success of a peer that lacks the entry at `index`. The node may have taken it for an acknowledgement. */
function lesserSuccess(past: Lines, term: number, index: number): ProofLine | undefined {
  return lastOfEachPeer(successesIn(past, term)).findLast((line) => (matchOf(line) ?? 0) < index);
}

export const commit: LineFinder = (past, { call }) =>
  call !== undefined && isAppend(call)
    ? [
        ...replication(past, call.term, call.leaderCommit),
        lesserSuccess(past, call.term, call.leaderCommit),
        ...conflict(past),
      ]
    : logInputs(past);

/** The entry that the node has created for a request: the first new one with the written value, or else any new one. */
function entryFor(lines: Lines, request: ProofLine | undefined): SentEntry | undefined {
  const later = after(lines, request);
  const known = new Set(entriesIn(lines.slice(0, lines.length - later.length)).map(positionOf));
  const sent = entriesIn(later.filter(isOutput));
  const created = sent.filter((each) => !known.has(positionOf(each)));
  const write = request && registerRequestOf(request);
  const hasValue = ({ entry }: SentEntry): boolean =>
    write?.f === 'write' && JSON.stringify(entry.command ?? null).includes(write.value);
  return created.find(hasValue) ?? created[0] ?? sent[0];
}

/** What became of the entry for a request. */
export function deliveryAfter(past: Lines, request: ProofLine | undefined): FoundLines {
  const created = entryFor(past, request);
  return created === undefined ? [] : replication(past, termOf(created.line), created.index);
}

/** How the entry of a rejected write was committed after all. That may happen long after the rejection. */
export function laterCommit(lines: Lines, rejection: ProofLine): FoundLines {
  const request = requestOf(lines, rejection);
  const created = entryFor(lines, request);
  if (created === undefined) return [];
  const copies = entriesIn(lines).filter((each) => positionOf(each) === positionOf(created));
  const returned = copies.findLast(({ line }) => isInput(line))?.line;
  const commit = firstCommit(lines, returned ?? created.line, created.index);
  return [...deliveryAfter(lines, request), returned, commit, responseTo(lines, commit)];
}

export function lastFromLeader(past: Lines): FoundLines {
  return [past.findLast((line) => isInput(line) && isCall(line, showsLeader))];
}

export const lastResponse: LineFinder = (past) => [
  past.findLast((line) => isInput(line) && !isRequest(line)),
];

export function lastLostData(past: Lines): FoundLines {
  const hasData = (call: Call): boolean => carriesEntries(call) || isSnapshot(call);
  return [past.findLast((line) => line.entry.isLost === true && isCall(line, hasData))];
}

/**
 * The last request of a client that the node has not served, and the news of a later term while it was waiting. A
 * request that had ended before the node was `asked` for something else is left out.
 */
export function lastUnserved(lines: Lines, asked: ProofLine | undefined): FoundLines {
  const request = lines.findLast(
    (line) =>
      line.entry.kind === 'request' &&
      !isPoll(line) &&
      responseTo(lines, line)?.entry.says.startsWith('2') !== true,
  );
  if (request === undefined) return [];
  const [at, response] = [lines.indexOf(request), responseTo(lines, request)];
  if (response !== undefined && !after(lines, asked).includes(response)) return [];
  const term = Math.max(0, ...lines.slice(0, at).filter(isOutput).map(termOf));
  const waiting = lines.slice(at, response && lines.indexOf(response));
  return [request, response, waiting.find((line) => isInput(line) && termOf(line) > term)];
}

/** The last two writes to a register, and the first attempt of the last one. */
function writesTo(past: Lines, key: string): FoundLines {
  const writes = past.filter((line) => {
    const request = registerRequestOf(line);
    return isRequest(line) && request?.key === key && request.f !== 'read';
  });
  const first = writes.find(({ entry }) => entry.says === writes.at(-1)?.entry.says);
  return [first, ...writes.slice(-2)];
}

/** If the node's last request was lost, no majority can have confirmed a read. */
export function lostConfirmation(past: Lines): FoundLines {
  const sent = past.findLast((line) => isOutput(line) && isRequest(line));
  return sent?.entry.isLost === true ? [sent] : [];
}

/** If the node has taken over from another leader: its first requests, and the last entries that it has sent in vain. */
function takeover(past: Lines): FoundLines {
  const [followed] = lastFromLeader(past);
  const sent = followed && after(past, followed).find((line) => isOutput(line) && isCall(line, showsLeader));
  return sent === undefined ? [] : [...broadcastOf(past, sent), ...lastLostData(after(past, followed))];
}

/** For a response to a client or to the operator. */
export const behindResponse: LineFinder = (past, witness) => {
  const [request, asked] = [requestOf(past, witness), registerRequestOf(witness)];
  if (asked === undefined) return isCommand(witness) ? deliveryAfter(past, request) : logInputs(past);
  if (asked.f === 'write') return [...deliveryAfter(past, request), ...conflict(past)];
  return [...writesTo(past, asked.key), ...logInputs(past), ...takeover(past), ...lostConfirmation(past)];
};
