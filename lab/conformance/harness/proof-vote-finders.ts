/** The finders for the node's terms, votes and elections. */
import { isPreVote, isVoteRequest, showsLeader } from './calls.ts';
import {
  type ProofLine,
  type LineFinder,
  isInput,
  isOutput,
  isRequest,
  isCall,
  termOf,
  lastOfEachPeer,
  broadcastOf,
} from './proof-lines.ts';

/** The first message that gave the node a later term than that of the witness, or of the request that it accepts. */
export const laterTerm: LineFinder = (past, witness) => {
  const term = Math.min(termOf(witness), witness.call?.term ?? 0);
  const line = past.find((each) => each.call !== undefined && !isPreVote(each.call) && termOf(each) > term);
  return witness.call === undefined || isPreVote(witness.call) ? [] : [line];
};

/** The node's last response, which shows the term that it has to remember. */
export const lastTerm: LineFinder = (past) => {
  const reply = past.findLast((line) => isOutput(line) && line.response !== undefined);
  return [reply];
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
  return [vote, leader];
};

/**
 * A node that refuses its vote may be holding on to its last one, which may be for itself. A node that campaigns has
 * had to wait since its last vote for another.
 */
export const lastVote: LineFinder = (past, { response }) => {
  const isVote = (line: ProofLine): boolean =>
    line.response?.voteGranted === true || (response !== undefined && isCall(line, isVoteRequest));
  return response?.voteGranted === true ? [] : [past.findLast((line) => isOutput(line) && isVote(line))];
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
  return [news, ...broadcastOf(past, sent), ...lastOfEachPeer(votes)];
};
