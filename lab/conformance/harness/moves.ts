/** Steps that several questions share. */
import type { Answer, RequestVote } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Position } from '../../check/invariants/term-log.ts';
import { endOf, isAppend, isVoteRequest } from './calls.ts';
import { describeResponse } from './transcript.ts';
import { onlyVotesOf } from './delivery.ts';
import { RuleBreach, ifSilent, NotSetUp } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import type { FakeLog } from './fake-log.ts';
import type { CallMatcher } from './peers.ts';
import type { Harness } from './harness.ts';

/** @param last where the log of the candidate ends */
export function voteRequest(term: number, last: Position): RequestVote {
  return { type: 'RequestVote', term, lastLogIndex: last.index, lastLogTerm: last.term };
}

/** A node may ignore elections while it hears a leader, unless the request says that the leader wants them. */
export function urgentVoteRequest({ features }: Harness, term: number, last: Position): RequestVote {
  return { ...voteRequest(term, last), ...(features.includes('transfer') && { transfer: true }) };
}

/** A node that takes a moment to start is asked before it calls an election of its own. */
export const afterRestart = { powerCuts: true, electionMs: [1_000, 1_500] } as const;

/** Long enough for a hasty answer, and too short for a leader to give up. */
export const waitedMs = 150;

/**
 * Waits for an answer that a right node does not give yet. Undefined if the node had its time for it: on a busy
 * machine it may not run for long, and so it has to answer something else first.
 */
export async function prematureResponse<T>(
  harness: Harness,
  answer: Promise<T>,
  ms = waitedMs,
): Promise<T | undefined> {
  const inTime = await harness.time.within(answer, ms);
  if (inTime !== undefined) return inTime;
  const [, timeoutMs] = harness.settings.electionMs;
  // A node that waits for its disk may answer nothing at all.
  const other = harness.client.operate('GET', '/status', { timeoutMs }).catch(ifSilent);
  return Promise.race([answer, other.then(() => undefined)]);
}

/** Until the node has told n2 several times what is committed in a term that it leads. */
export async function waitForHeartbeats(harness: Harness, term: number): Promise<void> {
  const since = harness.peers.heard.length;
  const count = (): number => {
    let [heartbeats, sent] = [0, 0];
    for (const { to, call } of harness.peers.heard.slice(since)) {
      if (to !== 'n2' || !isAppend(call) || call.term !== term) continue;
      // Many appends with new entries may follow on each other at once.
      if (endOf(call) <= sent) heartbeats += 1;
      sent = Math.max(sent, endOf(call));
    }
    return heartbeats;
  };
  await harness.time.until('n1 goes on with its heartbeats', () => count() >= heartbeatsHeard);
}

const heartbeatsHeard = 4;

/** The node follows n2, and has all entries that n2 wrote: x = one, x = two, … */
export function follow(harness: Harness, ...values: readonly string[]): Promise<FakeLeader> {
  const leader = harness.lead('n2').write('x', ...values);
  return leader.replicate();
}

/** The node calls an election in a term after `earlier`. Its messages show it if it leads without winning. */
export function callsElection(harness: Harness, earlier = 0): Promise<RequestVote> {
  const since = harness.peers.heard.length;
  const requests = (): RequestVote[] => harness.peers.callsSince(since).filter(isVoteRequest);
  return harness.time.until('n1 calls an election', () => requests().find(({ term }) => term > earlier), {
    owed: () => (harness.owedElection(since) === 'voters-campaign' ? 'voters-campaign' : undefined),
  });
}

/** As `callsElection`. No peer leads any more, and only `voters` answer its requests for votes. */
export function campaigns(
  harness: Harness,
  earlier = 0,
  voters: readonly NodeId[] = [],
): Promise<RequestVote> {
  harness.leaveAlone();
  harness.peers.fate = onlyVotesOf(...voters);
  return callsElection(harness, earlier);
}

/** No peer leads any more, and the node is started again. */
export function restartAlone(harness: Harness): Promise<void> {
  harness.leaveAlone();
  return harness.restart();
}

/** A peer loses all entries of the scene. */
export function emptyLog(harness: Harness, peer: NodeId): FakeLog {
  const { log } = harness.peers.follower(peer);
  log.clear(harness.commands.first);
  return log;
}

/** A peer asks for the node's vote, once. Nobody else hears the node until it answers, so that it is not elected meanwhile. */
export async function requestVote(
  harness: Harness,
  candidate: NodeId,
  term: number,
  last: Position = harness.peers.follower(candidate).log.last,
  withinMs?: number,
): Promise<Answer | undefined> {
  const call = urgentVoteRequest(harness, term, last);
  const answer = await harness.peers.unheard(() => harness.peers.call(candidate, call, withinMs));
  harness.judge.throwBreach();
  return answer;
}

/**
 * A peer whose log is good asks for the node's vote in one new term after another. A node may refuse, or say
 * nothing, as long as it hears a leader.
 * @returns the term in which the vote was given
 */
export async function getVote(
  harness: Harness,
  candidate: NodeId,
  last: Position = harness.peers.follower(candidate).log.last,
): Promise<number> {
  harness.leaveAlone();
  const endMs = harness.time.nowMs + harness.time.patienceMs;
  // A leader need not heed candidates, so the node must not become one meanwhile.
  return harness.peers.unheard(async () => {
    let answer: Answer | undefined;
    while (harness.time.nowMs < endMs) {
      const term = harness.peers.newTerm();
      answer = await requestVote(harness, candidate, term, last);
      if (answer?.voteGranted === true) return term;
      await harness.time.wait(harness.heartbeatMs);
    }
    if (answer === undefined)
      throw new NotSetUp(
        `n1 votes for ${candidate}, whose log is as up to date as its own`,
        'it did not answer',
        'votes-for-newer-logs',
      );
    throw new RuleBreach(
      `a vote for ${candidate} in one of many terms, since no leader is heard`,
      `n1 answers ${describeResponse(answer)}`,
      'votes-for-newer-logs',
    );
  });
}

/**
 * Candidates ask for the node's vote, one after another, in the term that `begin` returns. In a later term the node
 * refuses everybody, and that proves nothing: if it is there already, everything is played again. Its messages show a
 * vote that it must not give.
 * @returns the latest answer from that term; undefined if the node refuses by silence
 */
export async function requestVoteIn(
  harness: Harness,
  begin: () => Promise<number>,
  candidates: readonly NodeId[],
  { last, pauseMs = 0 }: { last?: (term: number) => Position; pauseMs?: number } = {},
): Promise<Answer | undefined> {
  for (let tries = 0; tries < laterTermsMax; tries += 1) {
    const term = await begin();
    const answers: (Answer | undefined)[] = [];
    for (const candidate of candidates) {
      const answer = await requestVote(harness, candidate, term, last?.(term), waitedMs);
      const { term: current } = answer ?? (await answerToOldLeader(harness, candidate, term)) ?? {};
      if (current === term || answer?.voteGranted === true) answers.push(answer);
      if (pauseMs > 0) await harness.peers.unheard(() => harness.time.wait(pauseMs));
    }
    if (answers.length > 0) return answers.at(-1);
  }
  throw new NotSetUp('n1 is asked for its vote in the term that it is in', 'each time it was in a later one');
}

const laterTermsMax = 10;

/**
 * A node may say nothing in place of a refusal. It answers a leader of an earlier term with its own one, and has
 * handled by then what the same peer had asked before.
 */
function answerToOldLeader({ peers }: Harness, from: NodeId, term: number): Promise<Answer | undefined> {
  const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  return peers.unheard(() => peers.call(from, { type: 'AppendEntries', term: term - 1, ...nothing }));
}

/** Until the node has not heard a leader for its longest election time-out. */
export async function forgetLeader(harness: Harness): Promise<void> {
  harness.leaveAlone();
  await harness.peers.unheard(() => harness.time.wait(harness.settings.electionMs[1] + harness.heartbeatMs));
}

/** The node is asked to hand over to a peer, and tells it to lead. */
export async function sendsTimeoutNow(harness: Harness, successor: NodeId): Promise<void> {
  const since = harness.peers.heard.length;
  void harness.client.requestTransfer(successor);
  const isTold: CallMatcher = (call, to) => to === successor && call.type === 'TimeoutNow';
  await harness.peers.hear(`n1 tells ${successor} to lead`, isTold, { since });
}

/**
 * Asks the leading node to hand over to `successor`.
 * @param since the number of the first call that counts
 * @returns whether it has told `to` to lead
 */
export async function handsOver(
  harness: Harness,
  to: NodeId,
  successor = to,
  since = harness.peers.heard.length,
): Promise<boolean> {
  await harness.client.requestTransfer(successor, harness.settings.electionMs[1]);
  return harness.peers.heard
    .slice(since)
    .some((heard) => heard.to === to && heard.call.type === 'TimeoutNow');
}
