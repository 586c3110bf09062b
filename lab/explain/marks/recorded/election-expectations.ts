import { hasMajority, isBelow, lacks, leads, reactionNs, type Expectation } from './expectation.ts';
import { becomes, calls, campaigns, describeInput } from './transitions.ts';

const requestTypes = new Set(['RequestVote', 'AppendEntries', 'InstallSnapshot']);

const sendsValidRequests: Expectation = ({ sent }) => {
  const request = sent.find(({ type = '', term }) => !requestTypes.has(type) || typeof term !== 'number');
  return (
    request !== undefined && {
      did: `sent a request with the type ${request.type} and the term ${request.term}`,
      focus: { computed: request.position },
    }
  );
};

const adoptsTerm: Expectation = (turn) => {
  const { request, received, before, after } = turn;
  const mayIgnore =
    request?.type === 'RequestVote' && (request.preVote === true || typeof before.leader === 'string');
  if (mayIgnore || !isBelow(before.term, (request ?? received)?.term)) return false;
  if (after.term === before.term)
    return lacks('term', `got ${describeInput(turn)}, and stayed in term ${after.term}`);
  return (
    (leads(turn) || after.role === 'candidate') &&
    lacks(becomes('follower'), `got ${describeInput(turn)}, and stayed a ${after.role}`)
  );
};

const followsLeader: Expectation = (turn) => {
  const { request, after } = turn;
  if (request === undefined || request.type === 'RequestVote' || request.term !== after.term) return false;
  if (after.role === 'candidate')
    return lacks(becomes('follower'), `got ${describeInput(turn)}, and stayed a candidate`);
  return (
    !leads(turn) &&
    after.leader !== request.peer &&
    lacks('leader', `got ${describeInput(turn)}, and then reported the leader ${after.leader}`)
  );
};

const startsElection: Expectation = (turn, { never }) => {
  const { before, after } = turn;
  if (
    turn.sent.some(({ type }) => type === 'AppendEntries') &&
    before.role !== 'leader' &&
    !leads(turn) &&
    turn.received?.voteGranted !== true
  )
    return { did: `sent AppendEntries as a ${after.role}`, focus: { decided: turn.sent[0]?.position } };
  if (campaigns(turn) && after.role === 'follower')
    return lacks(becomes('candidate'), 'requested votes, but stayed a follower');
  if (after.role !== 'candidate' || before.role === 'candidate') return false;
  if (campaigns(turn) && after.term === before.term)
    return lacks('term', `requested votes, but stayed in term ${after.term}`);
  if (typeof after.leader === 'string')
    return lacks('leader', `became a candidate, but still reported the leader ${after.leader}`);
  return (
    never(({ sent }) => sent.length > 0) && lacks(calls.send, 'became a candidate, but requested no votes')
  );
};

const winsElection: Expectation = (turn, { earlier, never }) =>
  turn.received?.voteGranted === true &&
  turn.before.role === 'candidate' &&
  hasMajority(turn, earlier(), ({ voteGranted, to }) => voteGranted === true && to?.preVote !== true) &&
  never(leads) &&
  lacks(
    becomes('leader'),
    `got the votes of a majority in term ${turn.after.term}, but did not become leader`,
  );

const takesOver: Expectation = (turn, { never }) => {
  if (!leads(turn) || turn.before.role === 'leader') return false;
  if (turn.after.leader !== turn.node)
    return lacks('leader', `became leader, but reported the leader ${turn.after.leader}`);
  return (
    turn.received !== undefined &&
    never(({ sent }) => sent.length > 0) &&
    lacks(calls.send, 'became leader, and then sent nothing')
  );
};

const forgetsLeader: Expectation = (turn) =>
  turn.request?.type === 'RequestVote' &&
  isBelow(turn.before.term, turn.after.term) &&
  typeof turn.after.leader === 'string' &&
  lacks('leader', `got ${describeInput(turn)}, and still reported the leader ${turn.after.leader}`);

const sendsHeartbeats: Expectation = (turn, { earlier }) =>
  turn.input.kind === 'timer' &&
  leads(turn) &&
  turn.sent.length === 0 &&
  turn.atNs -
    (earlier().findLast(({ sent, input }) => sent.length > 0 || input.kind === 'resume')?.atNs ?? Infinity) >=
    2 * reactionNs &&
  lacks(calls.send, 'got a tick as a leader, and sent no heartbeat');

export const electionExpectations: readonly Expectation[] = [
  sendsValidRequests,
  adoptsTerm,
  followsLeader,
  startsElection,
  winsElection,
  takesOver,
  forgetsLeader,
  sendsHeartbeats,
];
