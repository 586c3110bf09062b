/** The missteps that let a node lead a term that is not its own. */
import { campaigns } from '../recorded/transitions.ts';
import { countsVotes } from '../state-changes.ts';
import { changesIn, type CourseRun, type Turn } from './course-run.ts';
import { atChange, atRequest, inHandler, lostInRestart, type Audit } from './misstep.ts';

const lowersTerm: Audit = (turn, run) => {
  const { previous, input, term } = turn;
  if (input.kind !== 'start') {
    const change = changesIn(turn, 'term').find(({ from, to }) => Number(to) < Number(from));
    return atChange(turn, change, `lowered its term from ${change?.from} to ${change?.to}`);
  }
  // A node may lose a term in which it has promised nothing.
  const past = run.turnsOf(turn.node, turn).filter((each) => each.term > term);
  if (!past.some((each) => votesIn(each).length > 0 || each.response?.success === true)) return undefined;
  const assigned = past.findLast((each) => changesIn(each, 'term').length > 0);
  return lostInRestart(turn, run, assigned, 'term', `its term ${previous?.term}`);
};

function votesIn(turn: Turn): { readonly term: number | undefined; readonly candidate: string }[] {
  const { node, sent, answered, response } = turn;
  if (response?.voteGranted === true && answered !== undefined && answered.preVote !== true)
    return [{ term: answered.term, candidate: answered.peer }];
  return campaigns(turn)
    ? [{ term: sent.find(({ type }) => type === 'RequestVote')?.term, candidate: node }]
    : [];
}

const votesTwice: Audit = (turn, run) => {
  const [vote] = votesIn(turn);
  if (vote === undefined) return undefined;
  const { term, candidate } = vote;
  const own = run.turnsOf(turn.node, turn);
  const first = own.find((each) =>
    votesIn(each).some((other) => other.term === term && other.candidate !== candidate),
  );
  if (first === undefined) return undefined;
  const since = own.filter(({ index }) => index > first.index);
  const assigned = own.findLast((each) => each.index <= first.index && changesIn(each, 'vote').length > 0);
  const [nobody] = own.flatMap((each) => changesIn(each, 'vote'));
  const clearing = (each: Turn) => changesIn(each, 'vote').find(({ to }) => to === nobody?.to);
  const cleared = since.find((each) => each.term <= first.term && clearing(each) !== undefined);
  const again = `voted again in term ${term}`;
  if (cleared?.input.kind === 'start')
    return lostInRestart(cleared, run, assigned, 'vote', `its vote of term ${term}`);
  if (cleared !== undefined && turn.term === term)
    return atChange(
      cleared,
      clearing(cleared),
      `cleared its vote without moving to a new term, and then ${again}`,
    );
  return candidate === turn.node
    ? atRequest(
        turn,
        run,
        'RequestVote',
        `asked for votes in term ${term}, in which it had voted for another node`,
      )
    : inHandler(turn, run, `${again}, for ${candidate}`);
};

/** Only the run says which value of the role means "leader". */
function leaderRole({ turns }: CourseRun): string | undefined {
  const leader = turns.find(({ sent }) => sent.some(({ type }) => type === 'AppendEntries'));
  return leader?.role === turns[0]?.role ? undefined : leader?.role;
}

const leadsUnelected: Audit = (turn, run) => {
  const { term, previous, role } = turn;
  const change = changesIn(turn, 'role').at(-1);
  if (change !== undefined && role === leaderRole(run) && !Number.isNaN(term) && !run.hasWon(turn))
    return atChange(
      turn,
      change,
      `became leader of term ${term} without a majority of that term's votes`,
      countsVotes,
    );
  const [raised] = changesIn(turn, 'term');
  if (
    raised !== undefined &&
    role !== undefined &&
    [previous?.role, leaderRole(run)].every((each) => each === role)
  )
    return atChange(turn, raised, `moved to term ${term}, and remained a leader`);
  const request = turn.sent.find(({ type }) => type === 'AppendEntries' || type === 'InstallSnapshot');
  if (request === undefined || run.hasWon(turn, request.term)) return undefined;
  return atRequest(
    turn,
    run,
    request.type,
    `sent ${request.type} in term ${request.term}, which it had not won`,
  );
};

export const electionAudits: readonly Audit[] = [lowersTerm, votesTwice, leadsUnelected];
