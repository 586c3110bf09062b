/** The missteps that let a node lose an entry, or commit one that can be lost. */
import { endOf } from '../recorded/transitions.ts';
import { leaderCommit } from '../state-changes.ts';
import { changesIn, isCompacted, type CourseRun, type Entry, type Turn } from './course-run.ts';
import {
  atChange,
  atLine,
  atLogChange,
  atRequest,
  atResponse,
  atRestart,
  inHandler,
  lostInRestart,
  type Audit,
  type Misstep,
} from './misstep.ts';

const followsOldLeader: Audit = (turn, run) => {
  const { answered, response } = turn;
  if (answered?.entries?.length === 0 || response?.success !== true) return undefined;
  const { term = NaN } =
    run.turnsOf(turn.node, turn).find(({ request }) => request === answered)?.previous ?? {};
  if (!((answered?.term ?? NaN) < term)) return undefined;
  return inHandler(
    turn,
    run,
    `accepted entries of term ${answered?.term}, although its own term was ${term}`,
  );
};

/** A node may remove only what its snapshot covers, and what its leader does not have. */
const removesEntry: Audit = (turn, run) => {
  const { previous, log, input } = turn;
  const removed =
    previous?.log.filter((entry) => !log.includes(entry) && !isCompacted(turn, entry.index)) ?? [];
  if (removed.length === 0) return undefined;
  const own = run.turnsOf(turn.node, turn);
  if (input.kind === 'start') {
    const assigned = own.find((each) => each.log.some((entry) => entry === removed[0]));
    return lostInRestart(turn, run, assigned, 'log', `entry ${removed[0]?.index}`);
  }
  const request = own
    .flatMap(({ handling }) => handling)
    .findLast(({ type, term }) => type !== 'RequestVote' && term === turn.term);
  const leader = request === undefined ? previous : run.senderOf(request, turn);
  const needed = removed.find((entry) => run.has(leader, entry));
  const clause = leader === previous ? '' : ', although its leader has the same entry';
  return needed && atLogChange(turn, run, `removed entry ${needed.index} from its log${clause}`);
};

/** An entry follows the same entries in every log. */
const misplacesEntry: Audit = (turn, run) => {
  if (turn.log === turn.previous?.log) return undefined;
  const entry = turn.log.find(({ index, term }, at) => {
    const before = turn.log[at - 1];
    return before !== undefined && (before.index >= index || before.term > term);
  });
  return (
    entry &&
    atLogChange(
      turn,
      run,
      `left entry ${entry.index} of term ${entry.term} behind entries that it cannot follow`,
    )
  );
};

/** Returns the first entry that a response acknowledges, and that the node does not have. */
function falselyAcknowledged(turn: Turn, run: CourseRun): Entry | undefined {
  const { answered, response } = turn;
  if (answered === undefined || response?.success !== true || answered.term !== turn.term) return undefined;
  return run
    .senderOf(answered, turn)
    ?.log.find(
      (entry) =>
        entry.index <= endOf(answered) && !turn.log.includes(entry) && !isCompacted(turn, entry.index),
    );
}

function falseAcknowledgement(turn: Turn, run: CourseRun): Misstep | undefined {
  const entry = falselyAcknowledged(turn, run);
  return (
    entry &&
    inHandler(turn, run, `acknowledged entry ${entry.index} of term ${entry.term}, which is not in its log`)
  );
}

/** Some designs accept every heartbeat. That matters only if a commit follows from it. */
const acknowledgesMissingEntry: Audit = (turn, run) =>
  turn.answered?.entries?.length === 0 ? undefined : falseAcknowledgement(turn, run);

/** Returns the entries that the turn's change of the commit index covers. */
function committedIn(turn: Turn): Entry[] {
  const changes = changesIn(turn, 'commit');
  const [from, to] = [Number(changes[0]?.from ?? 0), Number(changes.at(-1)?.to)];
  return turn.log.filter(({ index }) => index > from && index <= to);
}

const isLeaderTurn = (turn: Turn, run: CourseRun): boolean => turn.input.kind !== 'start' && run.hasWon(turn);

const wasCommitted = (entry: Entry, turn: Turn, run: CourseRun): boolean =>
  run.turns.some((each) => each.index < turn.index && committedIn(each).includes(entry));

const commitsTooEarly: Audit = (turn, run) => {
  const entry = committedIn(turn).findLast((each) => !wasCommitted(each, turn, run));
  if (entry === undefined) return undefined;
  const change = changesIn(turn, 'commit').at(-1);
  const did = `committed entry ${entry.index} of term ${entry.term}`;
  if (turn.input.kind === 'start') return atRestart(turn, run, `${did} when it restarted`);
  if (!isLeaderTurn(turn, run))
    return (
      falseAcknowledgement(turn, run) ??
      atChange(turn, change, `${did}, which no leader had committed`, leaderCommit)
    );
  const lacking = run.nodes.filter((node) => !run.has(run.turnsOf(node, turn).at(-1), entry));
  if (!run.isMajority(run.nodes.length - lacking.length))
    return (
      lacking.map((node) => countedWrongly(node, entry, turn, run)).find((each) => each !== undefined) ??
      atChange(turn, change, `${did}, which no majority has`, /match/i)
    );
  // An entry that the leader has appended, but not sent as a command, may be one of its own term.
  const isLast = Number(change?.to) === entry.index;
  return isLast && entry.term < turn.term && lacking.length > 0
    ? atChange(turn, change, `${did} by counting replicas in term ${turn.term}`, /match/i)
    : undefined;
};

/** Finds out why a leader believes that a peer has an entry. */
function countedWrongly(peer: string, { index }: Entry, turn: Turn, run: CourseRun): Misstep | undefined {
  const acknowledgement = run
    .turnsOf(peer, turn)
    .findLast(
      (each) => each.term === turn.term && (falselyAcknowledged(each, run)?.index ?? Infinity) <= index,
    );
  if (acknowledgement !== undefined) return falseAcknowledgement(acknowledgement, run);
  const position = String(run.nodes.toSorted().indexOf(peer));
  const matchIn = ({ writes }: Turn) =>
    writes.findLast(({ path }) => path.includes(position) && path.some((name) => /match/i.test(name)));
  const own = run.turnsOf(turn.node, turn);
  const noted = own.findLast((each) => matchIn(each) !== undefined);
  if (noted === undefined || !(Number(matchIn(noted)?.value) >= index)) return undefined;
  if (noted.term === turn.term)
    return atResponse(
      noted,
      run,
      matchIn(noted)?.at,
      `noted that ${peer} has entry ${index}, which ${peer} had not acknowledged in this term`,
    );
  const elected = own.findLast((each) => changesIn(each, 'role').length > 0);
  const at = changesIn(elected, 'role').at(-1)?.stack?.frames[0];
  return (
    elected && atLine(elected, at, `became leader, and kept ${peer}'s match index of term ${noted.term}`)
  );
}

/** Blames a voter that had the entry, unless the candidate's request overstated its log. */
const electsWithoutEntry: Audit = (turn, run) => {
  const { received, previous } = turn;
  const request = received?.voteGranted === true ? received.to : undefined;
  if (
    request?.term !== turn.term ||
    previous === undefined ||
    !run.hasWon(turn) ||
    run.hasWon(previous, turn.term)
  )
    return undefined;
  const entry = run.turns
    .flatMap((each) => (each.index < turn.index && each.term < turn.term ? committedIn(each) : []))
    .findLast((each) => !run.has(turn, each));
  if (entry === undefined) return undefined;
  const { lastLogTerm = 0, lastLogIndex = 0 } = request;
  if ((lastLogTerm - entry.term || lastLogIndex - entry.index) >= 0) {
    const asked = run.turnsOf(turn.node, turn).find(({ sent }) => sent.includes(request));
    const did = `claimed that its log ends with entry ${lastLogIndex} of term ${lastLogTerm}, although it lacks entry ${entry.index}`;
    return asked && atRequest(asked, run, 'RequestVote', did);
  }
  const vote = run.turns.find(
    (each) =>
      each.response?.voteGranted === true &&
      each.answered?.peer === turn.node &&
      each.term === turn.term &&
      run.has(each, entry),
  );
  return (
    vote && inHandler(vote, run, `voted for ${turn.node}, whose log lacks the committed entry ${entry.index}`)
  );
};

export const logAudits: readonly Audit[] = [
  followsOldLeader,
  removesEntry,
  acknowledgesMissingEntry,
  misplacesEntry,
  commitsTooEarly,
  electsWithoutEntry,
];
