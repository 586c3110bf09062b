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

const adoptsTerm: Expectation = (transition) => {
  const { request, received, before, after } = transition;
  const mayIgnore =
    request?.type === 'RequestVote' && (request.preVote === true || typeof before.leader === 'string');
  if (mayIgnore || !isBelow(before.term, (request ?? received)?.term)) return false;
  if (after.term === before.term)
    return lacks('term', `got ${describeInput(transition)}, and stayed in term ${after.term}`);
  return (
    (leads(transition) || after.role === 'candidate') &&
    lacks(becomes('follower'), `got ${describeInput(transition)}, and stayed a ${after.role}`)
  );
};

const followsLeader: Expectation = (transition) => {
  const { request, after } = transition;
  if (request === undefined || request.type === 'RequestVote' || request.term !== after.term) return false;
  if (after.role === 'candidate')
    return lacks(becomes('follower'), `got ${describeInput(transition)}, and stayed a candidate`);
  return (
    !leads(transition) &&
    after.leader !== request.peer &&
    lacks('leader', `got ${describeInput(transition)}, and then reported the leader ${after.leader}`)
  );
};

const startsElection: Expectation = (transition, { never }) => {
  const { before, after } = transition;
  if (
    transition.sent.some(({ type }) => type === 'AppendEntries') &&
    before.role !== 'leader' &&
    !leads(transition) &&
    transition.received?.voteGranted !== true
  )
    return { did: `sent AppendEntries as a ${after.role}`, focus: { decided: transition.sent[0]?.position } };
  if (campaigns(transition) && after.role === 'follower')
    return lacks(becomes('candidate'), 'requested votes, but stayed a follower');
  if (after.role !== 'candidate' || before.role === 'candidate') return false;
  if (campaigns(transition) && after.term === before.term)
    return lacks('term', `requested votes, but stayed in term ${after.term}`);
  if (typeof after.leader === 'string')
    return lacks('leader', `became a candidate, but still reported the leader ${after.leader}`);
  return (
    never(({ sent }) => sent.length > 0) && lacks(calls.send, 'became a candidate, but requested no votes')
  );
};

const winsElection: Expectation = (transition, { earlier, never }) =>
  transition.received?.voteGranted === true &&
  transition.before.role === 'candidate' &&
  hasMajority(transition, earlier(), ({ voteGranted, to }) => voteGranted === true && to?.preVote !== true) &&
  never(leads) &&
  lacks(
    becomes('leader'),
    `got the votes of a majority in term ${transition.after.term}, but did not become leader`,
  );

const takesOver: Expectation = (transition, { never }) => {
  if (!leads(transition) || transition.before.role === 'leader') return false;
  if (transition.after.leader !== transition.node)
    return lacks('leader', `became leader, but reported the leader ${transition.after.leader}`);
  return (
    transition.received !== undefined &&
    never(({ sent }) => sent.length > 0) &&
    lacks(calls.send, 'became leader, and then sent nothing')
  );
};

const forgetsLeader: Expectation = (transition) =>
  transition.request?.type === 'RequestVote' &&
  isBelow(transition.before.term, transition.after.term) &&
  typeof transition.after.leader === 'string' &&
  lacks(
    'leader',
    `got ${describeInput(transition)}, and still reported the leader ${transition.after.leader}`,
  );

const sendsHeartbeats: Expectation = (transition, { earlier }) =>
  transition.input.kind === 'timer' &&
  leads(transition) &&
  transition.sent.length === 0 &&
  transition.atNs -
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
