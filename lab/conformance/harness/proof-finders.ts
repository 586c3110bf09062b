/** Each finder returns the lines that show one fact about the node, such as its vote or what its log holds. */
import { lastPositionIn, matchIndexIn } from '../../check/invariants/messages/rpc-facts.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { carriesEntries, isAppend, isPreVote, isVoteRequest, lastIndexIn, showsLeader } from './calls.ts';
import { realNode } from './settings.ts';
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

/** The test case's last attempts to provoke the node: a request, and delayed responses with their requests. */
export function probes(past: Lines): FoundLines {
  const delayed = past.filter((line) => line.isProbe && !isRequest(line));
  const last = lastOfEachPeer(delayed.filter(({ entry }) => entry.says === delayed.at(-1)?.entry.says));
  const probe = past.findLast((line) => line.isProbe && isRequest(line));
  return [probe, ...last.flatMap((response) => [requestOf(past, response), response])];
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

/** The appends that decide what the node's log holds: the last that it accepted, and the one that reached furthest. */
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
  return [...conflict(past), requestOf(past, further), requestOf(past, last)];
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

/** A vote request or a vote also depends on the entries that the node has appended as the leader. */
export function logEnd(past: Lines): FoundLines {
  const last = past.findLast((line) => isCall(line, carriesEntries) && line.entry.isLost !== true);
  return [...logInputs(past), last, responseTo(past, last)];
}

/** The entries that changed the configuration, and the operator's requests. */
export function changes(past: Lines): FoundLines {
  const hasConfiguration = (call: Call): boolean =>
    isAppend(call) && call.entries.some(({ configuration }) => configuration !== undefined);
  return [
    ...lastDistinct(
      past.filter((line) => isCall(line, hasConfiguration)),
      2,
    ),
    ...lastDistinct(
      past.filter((line) => isCommand(line) && isRequest(line)),
      2,
    ),
  ];
}

/** The first message that gave the node a later term than that of the witness, or of the request that it accepts. */
export const laterTerm: LineFinder = (past, witness) => {
  const term = Math.min(termOf(witness), witness.call?.term ?? 0);
  const line = past.find((each) => each.call !== undefined && !isPreVote(each.call) && termOf(each) > term);
  return witness.call === undefined || isPreVote(witness.call) ? [] : [line];
};

/** The node's last response, which shows the term that it has to remember. */
export const lastTerm: LineFinder = (past) => {
  const reply = past.findLast((line) => isOutput(line) && line.response !== undefined);
  return [requestOf(past, reply), reply];
};

/** The node's first vote in the term of the witness, which may be for itself, and the news of that term's leader. */
export const firstVote: LineFinder = (past, { call }) => {
  const vote = past.find(
    (line) =>
      isOutput(line) &&
      line.call !== undefined &&
      isVoteRequest(line.call) &&
      line.call.term === call?.term &&
      line.response?.voteGranted !== false,
  );
  const leader = past.find(
    (line) => isInput(line) && isCall(line, showsLeader) && termOf(line) === call?.term,
  );
  return [requestOf(past, vote), vote, leader];
};

/** A node that refuses its vote may be holding on to its last one. */
export const lastVote: LineFinder = (past, { response }) => {
  const vote = past.findLast((line) => isOutput(line) && line.response?.voteGranted === true);
  return response?.voteGranted === false ? [requestOf(past, vote), vote] : [];
};

/** The node's vote requests in the term of the witness, and each peer's last response to any. */
export const election: LineFinder = (past, { call }) => {
  const sent = past.find(
    (line) => isOutput(line) && isCall(line, isVoteRequest) && termOf(line) === call?.term,
  );
  const votes = past.filter(
    (line) => isInput(line) && !isRequest(line) && line.call !== undefined && isVoteRequest(line.call),
  );
  // A node that leads without any vote request has its term from a peer.
  const news = sent ?? past.find((line) => isInput(line) && termOf(line) === call?.term);
  return [news, ...broadcastOf(past, sent), ...lastOfEachPeer(votes), ...changes(past)];
};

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
  const acknowledgements = past.filter(
    ({ call, response, entry }) =>
      entry.to === realNode &&
      call?.term === term &&
      response !== undefined &&
      (matchIndexIn(call, response) ?? 0) >= index,
  );
  return [...broadcastOf(past, sent), ...lastOfEachPeer(acknowledgements.toReversed())];
}

export const commit: LineFinder = (past, { call }) =>
  call !== undefined && isAppend(call)
    ? [...replication(past, call.term, call.leaderCommit), ...conflict(past), ...changes(past)]
    : logInputs(past);

/** What became of the first entries that the node sent after a request. */
export function deliveryAfter(past: Lines, request: ProofLine | undefined): FoundLines {
  const { call } = after(past, request).find((line) => isOutput(line) && isCall(line, carriesEntries)) ?? {};
  return call === undefined ? [] : replication(past, call.term, lastPositionIn(call).index);
}

export const lastFromLeader: LineFinder = (past) => [
  past.findLast((line) => isInput(line) && isCall(line, showsLeader)),
];
export const lastResponse: LineFinder = (past) => [
  past.findLast((line) => isInput(line) && !isRequest(line)),
];

export function lastLostData(past: Lines): FoundLines {
  const hasData = (call: Call): boolean => carriesEntries(call) || isSnapshot(call);
  return [past.findLast((line) => line.entry.isLost === true && isCall(line, hasData))];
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

/** For a response to a client or to the operator. */
export const behindResponse: LineFinder = (past, witness) => {
  const [request, asked] = [requestOf(past, witness), registerRequestOf(witness)];
  if (asked === undefined)
    return [...changes(past), ...(isCommand(witness) ? deliveryAfter(past, request) : logInputs(past))];
  if (asked.f === 'write') return [...deliveryAfter(past, request), ...conflict(past), ...changes(past)];
  return [...writesTo(past, asked.key), ...logInputs(past), ...lostConfirmation(past)];
};
