/** Steps that several questions share. */
import type { Answer, Call, RequestVote } from '../history/rpc.ts';
import type { NodeId } from '../links/links.ts';
import type { Position } from '../verdict/rules/term-log.ts';
import { askedNode } from './asked-cluster.ts';
import { answerInWords } from './conversation.ts';
import { Broken, NotSetUp } from './outcome.ts';
import type { PlayedLeader } from './played-leader.ts';
import type { Fate } from './scene-peers.ts';
import type { Scene } from './scene.ts';

/** @param last where the log of the candidate ends */
export function voteRequest(term: number, last: Position): RequestVote {
  return { type: 'RequestVote', term, lastLogIndex: last.index, lastLogTerm: last.term };
}

export const isVoteRequest = (call: Call): call is RequestVote =>
  call.type === 'RequestVote' && call.preVote !== true;

export const isPreVote = (call: Call): boolean => call.type === 'RequestVote' && call.preVote === true;

/** Whether an append has entries; one without is a heartbeat. */
export const carriesEntries = (call: Call): boolean =>
  call.type === 'AppendEntries' && call.entries.length > 0;

/** Only these peers answer requests for votes. All answer pre-votes, so that the node gets to ask. */
export function onlyVotesOf(...voters: readonly NodeId[]): Scene['fate'] {
  return (to, call) => (isVoteRequest(call) && !voters.includes(to) ? 'lost' : 'answered');
}

/** Each peer refuses its vote at once. */
export const votesRefused: Scene['fate'] = (_, call) => (isVoteRequest(call) ? 'refused' : 'answered');

/** Appends with entries reach these peers only. Heartbeats reach everyone. */
export function onlyAppendsTo(...receivers: readonly NodeId[]): Scene['fate'] {
  return (to, call) => (carriesEntries(call) && !receivers.includes(to) ? 'lost' : 'answered');
}

/** The first such call to each peer has this fate, and all later ones are answered. */
export function once(fate: Fate, isMeant: (call: Call) => boolean): Scene['fate'] {
  const struck = new Set<NodeId>();
  return (to, call) => {
    if (struck.has(to) || !isMeant(call)) return 'answered';
    struck.add(to);
    return fate;
  };
}

/** A node that takes a moment to start is asked before it calls an election of its own. */
export const afterRestart = { powerCuts: true, electionMs: [1_000, 1_500] } as const;

/** Long enough for a hasty answer, and too short for a leader to give up. */
export const waitedMs = 150;

/**
 * Waits for an answer that a right node does not give yet. Undefined if the node had its time for it: on a busy
 * machine it may not run for long, and so it has to answer something else first.
 */
export async function hastyAnswer<T>(scene: Scene, asked: Promise<T>, ms = waitedMs): Promise<T | undefined> {
  const inTime = await scene.time.within(asked, ms);
  if (inTime !== undefined) return inTime;
  const { settings, client } = scene;
  // A node that waits for its disk may answer nothing at all.
  const other = client
    .operate('GET', '/status', undefined, {}, settings.electionMs[1])
    .catch(() => undefined);
  return Promise.race([asked, other.then(() => undefined)]);
}

/** Until the node has told n2 several times what is committed in a term that it leads. */
export async function hearHeartbeats(scene: Scene, term: number): Promise<void> {
  const since = scene.heard.length;
  const count = (): number => {
    let [heartbeats, sent] = [0, 0];
    for (const { to, call } of scene.heard.slice(since)) {
      if (to !== 'n2' || call.type !== 'AppendEntries' || call.term !== term) continue;
      const end = call.prevLogIndex + call.entries.length;
      // Many appends with new entries may follow on each other at once.
      if (end <= sent) heartbeats += 1;
      sent = Math.max(sent, end);
    }
    return heartbeats;
  };
  await scene.time.until('n1 goes on with its heartbeats', () => count() >= heartbeatsHeard);
}

const heartbeatsHeard = 4;

/** The node follows n2, and has all entries that n2 wrote: x = one, x = two, … */
export function follow(scene: Scene, ...values: readonly string[]): Promise<PlayedLeader> {
  const leader = scene.lead('n2').write('x', ...values);
  return leader.replicate();
}

/** The node calls an election in a term after `earlier`. Its messages show it if it leads without winning. */
export function callsElection(scene: Scene, earlier = 0): Promise<RequestVote> {
  const since = scene.heard.length;
  return scene.time.until(
    'n1 calls an election',
    () => {
      const calls = scene.heard.slice(since).map(({ call }) => call);
      return calls.filter(isVoteRequest).find(({ term }) => term > earlier);
    },
    undefined,
    () => (scene.owedElection(since) === 'voters-campaign' ? 'voters-campaign' : undefined),
  );
}

/** A peer asks for the node's vote, once. Nobody else hears the node until it answers, so that it is not elected meanwhile. */
export async function askForVote(
  scene: Scene,
  candidate: NodeId,
  term: number,
  last: Position = scene.follower(candidate).log.last,
  withinMs?: number,
): Promise<Answer | undefined> {
  const call = voteRequest(term, last);
  const whole = scene.features.includes('transfer') ? { ...call, transfer: true } : call;
  const answer = await scene.unheard(() => scene.call(candidate, whole, withinMs));
  scene.throwBreach();
  return answer;
}

/**
 * A peer whose log is good asks for the node's vote in one new term after another. A node may refuse, or say
 * nothing, as long as it hears a leader.
 * @returns the term in which the vote was given
 */
export async function getVote(
  scene: Scene,
  candidate: NodeId,
  last: Position = scene.follower(candidate).log.last,
): Promise<number> {
  scene.leaveAlone();
  const endMs = scene.time.nowMs + scene.time.patienceMs;
  // A leader need not heed candidates, so the node must not become one meanwhile.
  return scene.unheard(async () => {
    let answer: Answer | undefined;
    while (scene.time.nowMs < endMs) {
      const term = scene.newTerm();
      answer = await askForVote(scene, candidate, term, last);
      if (answer?.voteGranted === true) return term;
      await scene.time.wait(scene.heartbeatMs);
    }
    if (answer === undefined)
      throw new NotSetUp(
        `n1 votes for ${candidate}, whose log is as up to date as its own`,
        'it did not answer',
        'votes-for-newer-logs',
      );
    throw new Broken(
      `a vote for ${candidate} in one of many terms, since no leader is heard`,
      `n1 answers ${answerInWords(answer)}`,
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
export async function askForVoteIn(
  scene: Scene,
  begin: () => Promise<number>,
  candidates: readonly NodeId[],
  { last, pauseMs = 0 }: { last?: (term: number) => Position; pauseMs?: number } = {},
): Promise<Answer | undefined> {
  for (let tries = 0; tries < laterTermsMax; tries += 1) {
    const term = await begin();
    const answers: (Answer | undefined)[] = [];
    for (const candidate of candidates) {
      const answer = await askForVote(scene, candidate, term, last?.(term), waitedMs);
      const { term: current } = answer ?? (await answerToOldLeader(scene, candidate, term)) ?? {};
      if (current === term || answer?.voteGranted === true) answers.push(answer);
      if (pauseMs > 0) await scene.unheard(() => scene.time.wait(pauseMs));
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
function answerToOldLeader(scene: Scene, from: NodeId, term: number): Promise<Answer | undefined> {
  const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  return scene.unheard(() => scene.call(from, { type: 'AppendEntries', term: term - 1, ...nothing }));
}

/** Until the node has not heard a leader for its longest election time-out. */
export async function forgetLeader(scene: Scene): Promise<void> {
  scene.leaveAlone();
  await scene.unheard(() => scene.time.wait(scene.settings.electionMs[1] + scene.heartbeatMs));
}

/** As `askForMembers`. From then on nobody but the node knows which configuration is in force. */
export function changeMembers(
  scene: Scene,
  withinMs: number,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<number | undefined> {
  scene.messages.votings = [];
  return askForMembers(scene, withinMs, voters, learners);
}

/** Asks the leading node for a configuration. Resolves with the status, or with undefined if no answer comes in time. */
export async function askForMembers(
  { client }: Pick<Scene, 'client'>,
  withinMs: number,
  voters: readonly NodeId[],
  learners: readonly NodeId[] = [],
): Promise<number | undefined> {
  const { headers } = await client.operate('GET', '/membership');
  const ifMatch = { 'if-match': headers.etag ?? '"0"' };
  const request = client.operate('PUT', '/membership', { voters, learners }, ifMatch, withinMs);
  return (await request.catch(() => undefined))?.status;
}

/** The node is asked to hand over to a peer, and tells it to lead. */
export async function tellsToLead(scene: Scene, successor: NodeId): Promise<void> {
  const since = scene.heard.length;
  void scene.client.operate('POST', '/leader', { to: successor }).catch(() => undefined);
  const isTold = (to: NodeId, call: Call): boolean => to === successor && call.type === 'TimeoutNow';
  await scene.hear(`n1 tells ${successor} to lead`, isTold, { since });
}

/**
 * Asks the leading node to hand over to `successor`.
 * @param since the number of the first call that counts
 * @returns whether it has told `to` to lead
 */
export async function handsOver(
  scene: Scene,
  to: NodeId,
  successor = to,
  since = scene.heard.length,
): Promise<boolean> {
  const request = scene.client.operate(
    'POST',
    '/leader',
    { to: successor },
    {},
    scene.settings.electionMs[1],
  );
  await request.catch(() => undefined);
  return scene.heard.slice(since).some((heard) => heard.to === to && heard.call.type === 'TimeoutNow');
}

/** As `changeMembers`, for long. Throws `NotSetUp` unless the change is committed. */
export async function commitChange(
  scene: Scene,
  step: string,
  voters: readonly NodeId[],
  learners?: readonly NodeId[],
): Promise<void> {
  const status = await scene.time.repeated(
    () => changeMembers(scene, scene.time.patienceMs, voters, learners),
    (answered) => answered === 200,
  );
  if (status === 200) return;
  // It may do without such changes, or first look for a leader that takes its place.
  const isFree = status === unsupported || !voters.includes(askedNode);
  throw new NotSetUp(`n1 ${step}`, `it answers ${status ?? 'nothing'}`, isFree ? undefined : 'leader-serves');
}

const unsupported = 501;
