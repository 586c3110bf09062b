/** Names one bug that would otherwise fail every test case with an election, each under a different rule. */
import { isVoteRequest } from './calls.ts';
import type { Harness } from './harness.ts';
import { CaseViolation, Inconclusive } from './outcome.ts';
import type { Timeout } from './witness.ts';

/** Replaces a timeout that counts against the node, if the node has been silent since it won an election. */
export function explainedBySilence(harness: Harness, error: unknown): unknown {
  const { peers, judge, time, voters } = harness;
  const [timeout, last] = [blamedTimeout(error), peers.received.at(-1)];
  if (timeout === undefined || last === undefined || !isVoteRequest(last.call)) return error;
  const { term } = last.call;
  const votes = voters.filter((voter) => judge.messages.hasVoteOf(voter, term)).length;

  const isDeposed = peers.voters.some((peer) => peers.follower(peer).term > term);
  const silentMs = Math.round(time.nowMs - last.atMs);
  if (!harness.hasWon(term) || isDeposed || silentMs < timeout.ms / 2) return error;
  const expected = 'n1 sends heartbeats as soon as it is elected';
  const seen = `n1 won ${votes} of ${voters.length} votes in term ${term}, and then sent nothing for ${silentMs} ms`;
  return new Inconclusive(expected, seen, timeout, 'leader-serves', { proves: 'leader-serves' });
}

function blamedTimeout(error: unknown): Timeout | undefined {
  if (error instanceof Inconclusive) return error.requiredBy && error.timeout;
  const witness = error instanceof CaseViolation ? error.witness : undefined;
  return witness !== undefined && 'timedOut' in witness ? witness.timedOut : undefined;
}
