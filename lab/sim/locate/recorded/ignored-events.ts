/** Finds the first event to which a node did not react as in Figure 2. A correct design may differ, so this fails nothing. */
import {
  becomes,
  calls,
  campaigns,
  clientField,
  describeInput,
  endOf,
  type Status,
  type Suspect,
  type Turn,
} from './turns.ts';

interface Around {
  /** The node's turns in the same term, up to this one. */
  readonly earlier: () => readonly Turn[];
  /** Whether the node went on in its role and term for a while, and no turn from this one on passes the test. */
  readonly never: (test: (turn: Turn) => boolean) => boolean;
}
/** Without a `turn`, the suspect is the given one. */
type Expectation = (turn: Turn, around: Around) => Omit<Suspect, 'turn'> | Suspect | false;

/** A design may put off its reaction until a heartbeat. */
const reactionNs = 150e6;
/** The search takes quadratic time. */
const turnsMax = 1_500;
const requestTypes = new Set(['RequestVote', 'AppendEntries', 'InstallSnapshot']);

const lacks = (what: keyof Status | RegExp, did: string): Omit<Suspect, 'turn'> => ({
  did,
  focus: { lacks: what },
});
const isBelow = (value: number | undefined, least: number | undefined): boolean =>
  (value ?? NaN) < (least ?? NaN);
const leads = ({ after }: Turn): boolean => after.role === 'leader';

/** Whether the node and some of the peers that have responded in these turns are a majority. */
function hasMajority(
  { node, after }: Turn,
  turns: readonly Turn[],
  counts: (received: NonNullable<Turn['received']>) => boolean,
): boolean {
  const asked = turns.flatMap(({ sent }) => sent.map(({ peer }) => peer));
  const voters = new Set(after.voters ?? [node, ...asked]);
  const peers = turns.flatMap(({ received }) =>
    received && received.to?.term === after.term && counts(received) ? received.peer : [],
  );
  return [...voters].filter((voter) => voter === node || peers.includes(voter)).length > voters.size / 2;
}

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
  if (turn.sent.some(({ type }) => type === 'AppendEntries') && before.role === 'follower' && !leads(turn))
    return { did: 'sent AppendEntries as a follower', focus: { decided: turn.sent[0]?.position } };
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

const appendsWrite: Expectation = (turn, { never }) => {
  const { input, before, after, replies } = turn;
  if (input.kind !== 'client' || input.operation !== 'write' || replies.length > 0) return false;
  if (!leads(turn)) return lacks(calls.refuse, `got a write as a ${after.role}, and did not refuse it`);
  if (
    before.lastLogIndex !== undefined &&
    never((later) => isBelow(before.lastLogIndex, later.after.lastLogIndex))
  )
    return lacks('lastLogIndex', 'got a write, but did not append it to its log');
  return false;
};

const commitsEntry: Expectation = (turn, { earlier, never }) => {
  const { received, after } = turn;
  if (
    !leads(turn) ||
    received?.success !== true ||
    received.to === undefined ||
    received.to.entries?.at(-1)?.term !== after.term
  )
    return false;
  const end = endOf(received.to);
  return (
    never((later) => !isBelow(later.after.commitIndex, end)) &&
    hasMajority(
      turn,
      earlier(),
      ({ success, to }) => success === true && to !== undefined && endOf(to) >= end,
    ) &&
    lacks('commitIndex', `learned that a majority has entry ${end}, but did not commit it`)
  );
};

const takesEntries: Expectation = ({ request, response, before, after }) => {
  if (request?.type !== 'AppendEntries' || response?.success !== true) return false;
  // In the first step of lab 2, followers store nothing yet.
  if (after.lastLogIndex === 0) return false;
  if (isBelow(after.lastLogIndex, endOf(request)))
    return lacks(
      'lastLogIndex',
      `acknowledged entry ${endOf(request)}, but its log ends at ${after.lastLogIndex}`,
    );
  const commit = Math.max(before.commitIndex ?? 0, Math.min(request.leaderCommit ?? 0, endOf(request)));
  return (
    (after.commitIndex ?? commit) !== commit &&
    lacks(
      'commitIndex',
      `got leaderCommit ${request.leaderCommit} with entries up to ${endOf(request)}, and then had the commit index ${after.commitIndex}`,
    )
  );
};

const appliesEntries: Expectation = ({ before, after }, { never }) =>
  isBelow(before.commitIndex, after.commitIndex) &&
  never((later) => !isBelow(later.after.appliedIndex, after.commitIndex)) &&
  lacks('appliedIndex', `committed entry ${after.commitIndex}, but did not apply it`);

const respondsToWrite: Expectation = (turn, { earlier, never }) => {
  const { before, after } = turn;
  if (!leads(turn) || !isBelow(before.appliedIndex, after.appliedIndex)) return false;
  const turns = earlier();
  const asked = turns.find((each) => each.after.lastLogIndex === after.appliedIndex) ?? turn;
  const { input } = asked;
  if (input.kind !== 'client' || input.operation !== 'write') return false;
  const replies = (each: Turn): boolean => each.replies.some(({ client }) => client === input.client);
  if (turns.some(replies) || !never(replies)) return false;
  if (clientField(asked) === undefined)
    return { turn: asked, did: 'got a write, and did not respond', focus: { decided: undefined } };
  return lacks(calls.respond, `applied entry ${after.appliedIndex}, but did not respond to its client`);
};

const retriesEarlier: Expectation = (turn, { earlier, never }) => {
  const { received } = turn;
  if (!leads(turn) || received?.success !== false || received.to?.term !== turn.after.term) return false;
  const goesBack = ({ sent }: Turn): boolean =>
    sent.some(
      ({ peer, prevLogIndex = 0 }) =>
        peer === received.peer && isBelow(prevLogIndex, received.to?.prevLogIndex),
    );
  return (
    never(goesBack) &&
    !earlier().some(goesBack) && {
      did: `got a rejection from ${received.peer}, but did not retry with earlier entries`,
      focus: { decided: undefined },
    }
  );
};

const installsSnapshot: Expectation = ({ request, response, before, after }) =>
  request?.done === true &&
  request.term === after.term &&
  response?.nextOffset === undefined &&
  isBelow(before.commitIndex, endOf(request)) &&
  isBelow(after.lastLogIndex, endOf(request)) &&
  lacks('snapshotIndex', `acknowledged a snapshot up to entry ${endOf(request)}, but did not install it`);

const compactsLog: Expectation = ({ input, request, before, after }) =>
  input.kind !== 'start' &&
  request?.type !== 'InstallSnapshot' &&
  isBelow(before.snapshotIndex, after.snapshotIndex) &&
  after.configIndex === before.configIndex &&
  after.lastLogIndex !== before.lastLogIndex &&
  after.lastLogIndex !== (request && endOf(request)) &&
  lacks(
    'snapshotIndex',
    `took a snapshot, and the end of its log moved from ${before.lastLogIndex} to ${after.lastLogIndex}`,
  );

const expectations = [
  sendsValidRequests,
  adoptsTerm,
  followsLeader,
  startsElection,
  winsElection,
  takesOver,
  appendsWrite,
  commitsEntry,
  takesEntries,
  appliesEntries,
  respondsToWrite,
  retriesEarlier,
  installsSnapshot,
  compactsLog,
];

/** @param all the turns of one node */
export function firstIgnoredEvent(all: readonly Turn[]): Suspect | undefined {
  const turns = all.slice(-turnsMax);
  for (const [at, turn] of turns.entries()) {
    const around: Around = {
      earlier: () => turns.slice(0, at + 1).filter(({ after }) => after.term === turn.after.term),
      never(test) {
        const isOver = ({ input, after }: Turn): boolean =>
          input.kind === 'stop' ||
          input.kind === 'pause' ||
          after.term !== turn.after.term ||
          after.role !== turn.after.role;
        const next = turns.slice(at).find((later) => test(later) || isOver(later)) ?? turns.at(-1) ?? turn;
        return (!test(next) || isOver(next)) && next.atNs - turn.atNs >= reactionNs;
      },
    };
    for (const expectation of expectations) {
      const ignored = expectation(turn, around);
      if (ignored !== false) return { turn, ...ignored };
    }
  }
  return undefined;
}
