/**
 * Checks that several questions share, called by the name of this file: `must.hold`. Each throws `RuleBreach` if the
 * node does otherwise.
 */
import type { Answer, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { membershipIn } from '../../run/client/cluster-client.ts';
import type { Outcome } from '../../run/client/outcome.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { Position } from '../../check/invariants/term-log.ts';
import { carriesEntries, isAppend, isCampaign } from './calls.ts';
import { describeResponse } from './transcript.ts';
import { allDelivered, onlyAppendsTo } from './delivery.ts';
import { insistOnMembers } from './members.ts';
import { getVote, handsOver, prematureResponse, waitForHeartbeats } from './moves.ts';
import { RuleBreach, comesAbout, isSilence, notApplicable, noEvidence, NotSetUp } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { describeOutcome, valueIn } from './client.ts';
import type { CallMatcher } from './peers.ts';
import { heartbeatMs } from './settings.ts';
import type { Harness } from './harness.ts';

/** Throws `RuleBreach` if the node gave a vote that it must not give. */
export function notVote(answer: Answer | undefined, why: string): void {
  if (answer?.voteGranted === true) throw new RuleBreach('no vote', `n1 votes for a candidate ${why}`);
}

/** Throws `RuleBreach` if the node asks for votes with another log than the one that ends at `last`. */
export function tellLog(call: Call, last: Position, why: string): void {
  if (call.type !== 'RequestVote') return;
  const { lastLogIndex, lastLogTerm } = call;
  if (lastLogIndex !== last.index || lastLogTerm !== last.term)
    throw new RuleBreach(
      `a log that ends at ${last.index} (term ${last.term}), ${why}`,
      `n1 says that its log ends at ${lastLogIndex} (term ${lastLogTerm})`,
    );
}

/** Throws `RuleBreach` if the node acknowledged entries that it must refuse. */
export function refuse(answer: Answer | undefined, why: string): void {
  if (answer?.success === true) throw new RuleBreach('a refusal', `n1 answers "success" to ${why}`);
}

/** Throws `RuleBreach` if a client was told that its write has taken effect. */
export function notAcknowledge(outcome: Outcome | undefined, why: string, rule?: RaftRuleName): void {
  if (outcome?.type === 'ok')
    throw new RuleBreach('no answer of 200 yet', `the write was answered 200 ${why}`, rule);
}

/** As `notAcknowledge`. A write that the node rejected was never at risk, so the test case is skipped. */
export function leaveOpen(outcome: Outcome | undefined, why: string): void {
  notAcknowledge(outcome, why);
  if (outcome?.type === 'fail') throw noEvidence(`n1 rejected the write (${outcome.error})`);
}

/**
 * Throws `RuleBreach` if the node, which leads, tells a client that its write has taken effect. It has sent the entry, and
 * gone on, before it counts as right.
 */
export async function notAcknowledgeYet(
  harness: Harness,
  key: string,
  value: string,
  why: string,
): Promise<void> {
  const since = harness.peers.heard.length;
  const write = harness.client.write(key, value);
  const sent = harness.peers.hear('n1 sends the write to its followers', carriesEntries, { since });
  const gone = sent
    .then(({ term }) => waitForHeartbeats(harness, term))
    .then(() => prematureResponse(harness, write, 0));
  // The write may be answered first, and then nobody waits for this.
  gone.catch(() => undefined);
  const answered = await Promise.race([write, gone]);
  notAcknowledge(answered, why);
  if (answered?.type === 'fail')
    throw new NotSetUp('n1 takes a write as leader', `it answered ${describeOutcome(answered)}`);
  // A write may time out without having been sent to anyone.
  await sent;
}

/** The node leads, and commits no write that only `holders` get. They answer heartbeats as all others do. */
export async function waitForMajority(
  harness: Harness,
  holders: readonly NodeId[],
  why: string,
): Promise<void> {
  await harness.letLeadAndCommit();
  harness.peers.fate = onlyAppendsTo(...holders);
  await notAcknowledgeYet(harness, 'x', 'one', why);
}

/**
 * Throws `RuleBreach` if a register holds another value.
 * @param why as in "since entry 3 was replaced"
 */
export async function hold(harness: Harness, key: string, value: string | null, why: string): Promise<void> {
  const outcome = await harness.served(() => harness.client.read(key));
  const valueRead = valueIn(outcome);
  if (valueRead === undefined)
    throw new NotSetUp('n1 answers a read', `it answered ${describeOutcome(outcome)}`, 'leader-serves');
  if (valueRead === value) return;
  throw new RuleBreach(
    `${key} = ${JSON.stringify(value)}, ${why}`,
    `n1 answers ${JSON.stringify(valueRead)}`,
  );
}

/** A heartbeat shows whether the node still has an entry: its leader refers to it. */
export async function stillHave(leader: FakeLeader, when: string, index = leader.lastIndex): Promise<void> {
  const answer = await leader.ask(index, index);
  if (answer.success !== true)
    throw new RuleBreach(
      `all ${index} entries that it has acknowledged`,
      `n1 lacks entry ${index} ${when}: it answers ${describeResponse(answer)}`,
    );
}

/**
 * Waits for something that a right node does by itself, and throws `RuleBreach` if it does not. Only rules of liveness
 * are broken by silence.
 */
export async function comeAbout(step: Promise<unknown>, expected: string, seen: string): Promise<void> {
  if (!(await comesAbout(step))) throw new RuleBreach(expected, seen);
}

/**
 * Throws `RuleBreach` if the node makes no such call for long.
 * @param since the number of the first call that counts; by default the next one
 */
export function happen(
  harness: Harness,
  expected: string,
  matches: CallMatcher,
  since = harness.peers.heard.length,
): Promise<void> {
  const seen = `n1 did nothing of the kind for ${harness.time.patienceMs} ms`;
  return comeAbout(harness.peers.hear(expected, matches, { since }), expected, seen);
}

/** No peer leads any more. Throws `RuleBreach` if `disturb`, again and again, keeps the node from calling an election. */
export async function campaignDespite(
  harness: Harness,
  expected: string,
  seen: string,
  disturb: () => unknown,
): Promise<void> {
  harness.leaveAlone();
  const since = harness.peers.heard.length;
  const hasCampaigned = async (): Promise<boolean> => {
    await disturb();
    return harness.peers.callsSince(since).some(isCampaign);
  };
  if (!(await harness.time.succeeds(hasCampaigned))) throw new RuleBreach(expected, seen);
}

/**
 * Throws `RuleBreach` if the log of a peer does not reach `index` for long.
 * @param words what was expected, and what was seen, if the log ends at `end`
 */
export async function bringUpToDate(
  harness: Harness,
  peer: NodeId,
  index: number,
  words: (end: number) => readonly [expected: string, seen: string],
): Promise<void> {
  const { log } = harness.peers.follower(peer);
  const waiting = harness.time.until(`${peer} has the log`, () => log.last.index >= index);
  if (!(await comesAbout(waiting))) throw new RuleBreach(...words(log.last.index));
}

/**
 * Throws `RuleBreach` if the node acknowledges no write for long.
 * @param request as in `HarnessClient.write`: then it is the same request each time
 */
export async function serve(harness: Harness, why: string, request?: string): Promise<void> {
  const outcome = await harness.time.repeated(
    () => harness.client.write('x', request === undefined ? 'one' : 'once', request),
    ({ type }) => type === 'ok',
  );
  if (outcome.type === 'ok') return;
  throw new RuleBreach(
    `an answer of 200, ${why}`,
    `n1 answers ${describeOutcome(outcome)} for ${harness.time.patienceMs} ms`,
  );
}

/** Throws `RuleBreach` if the node goes on with heartbeats of a term. On a busy machine earlier ones are heard late. */
export async function notLead(
  harness: Harness,
  term: number,
  why: string,
  rule?: RaftRuleName,
): Promise<void> {
  const endMs = harness.time.nowMs + heardLateMs;
  while (harness.time.nowMs < endMs) {
    const since = harness.peers.heard.length;
    await harness.time.wait(heartbeatsMissed * heartbeatMs);
    if (!harness.peers.callsSince(since).some((call) => isAppend(call) && call.term === term)) return;
  }
  throw new RuleBreach(`no heartbeat of term ${term}, ${why}`, 'n1 still sends them', rule);
}

const heartbeatsMissed = 4;
const heardLateMs = 2_000;

/** Throws `RuleBreach` if the node has another configuration in force. */
export async function knowVoters(
  harness: Harness,
  voters: readonly NodeId[],
  why: string,
  outgoing: readonly NodeId[] = [],
): Promise<void> {
  const answer = await harness.client.operate('GET', '/membership').catch((error: unknown) => {
    if (!isSilence(error) || !harness.commands.hasOwnEntries) throw error;
    throw notApplicable('n1 lists its members only when a leader has committed its own entries');
  });
  const membership = membershipIn(answer);
  if (membership === undefined)
    throw new NotSetUp('n1 tells its configuration', `it answered ${answer.status} ${answer.body}`);
  const votersInWords = (next: readonly NodeId[], old: readonly NodeId[]): string =>
    [next, ...(old.length > 0 ? [old] : [])]
      .map((names) => names.toSorted().join(', '))
      .join(' beside the old ones ');
  const expected = votersInWords(voters, outgoing);
  const found = votersInWords(membership.voters, membership.joint?.outgoing ?? []);
  if (expected !== found)
    throw new RuleBreach(`the voters ${expected}, ${why}`, `n1 has the voters ${found} in force`);
}

/**
 * The node does its whole work, one piece after another: it leads, commits, changes the configuration, hands over,
 * and follows. If an earlier trouble has done lasting damage, it shows here.
 */
export async function work(harness: Harness, after: string): Promise<void> {
  const { features, voters, time, peers } = harness;
  peers.fate = allDelivered;
  await comeAbout(harness.letLead(), `an election, ${after}`, `n1 leads nobody for ${time.patienceMs} ms`);
  await serve(harness, after);
  if (features.includes('membership')) {
    await change(harness, voters.slice(0, -1), after);
    await change(harness, voters, after);
  }
  if (!features.includes('transfer')) return;
  const since = peers.heard.length;
  // The node may refuse a transfer while something else is under way.
  if (!(await time.succeeds(() => handsOver(harness, 'n3', 'n3', since))))
    throw new RuleBreach(`a TimeoutNow to n3, which is to lead, ${after}`, 'n1 sends none');
  await comeAbout(getVote(harness, 'n3'), 'a vote for n3, which it has told to lead', 'n1 gives none');
}

async function change(harness: Harness, voters: readonly NodeId[], after: string): Promise<void> {
  const status = await insistOnMembers(harness, voters);
  if (status !== 200)
    throw new RuleBreach(
      `an answer of 200 when it is to have the voters ${voters.join(', ')}, ${after}`,
      `n1 answers ${status ?? 'nothing'}`,
    );
}
