/**
 * Finds out where the node's log ends. A rejected AppendEntries does not show this, because correct followers
 * also reject requests that they could accept. A vote request does: it must carry the candidate's last entry.
 */
import type { Position } from '../../check/invariants/term-log.ts';
import type { RequestVote } from '../../formats/history/rpc.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { isCampaign, logEndIn } from './calls.ts';
import { ignoreInconclusive, violation } from './outcome.ts';
import type { FakePeers, HarnessContext } from './peers.ts';

type Context = HarnessContext & { readonly peers: FakePeers };

/** How long `probeLogEndBriefly` waits, in maximum election timeouts. A learner never starts an election. */
const probeTimeouts = 4;

/**
 * Isolates the node, and waits for its next vote or pre-vote request. No fake leader may be sending
 * heartbeats. Throws `Inconclusive` if the node starts no election.
 * @param termMin requests of earlier terms are ignored, because a node may still be repeating them
 */
export function probeLogEnd(
  { peers, time }: Context,
  withinMs = time.livenessTimeoutMs,
  termMin = 0,
): Promise<RequestVote> {
  const since = peers.received.length;
  return peers.whileIsolated(() =>
    time.until(
      'n1 starts an election',
      () =>
        peers
          .rpcsSince(since)
          .filter(isCampaign)
          .find(({ term }) => term >= termMin),
      {
        withinMs,
        requiredBy: () => 'voters-campaign',
        proves: () => peers.ruleOfSilence(since),
      },
    ),
  );
}

/** Like `probeLogEnd`, but returns undefined if the node starts no election within a few timeouts. */
export function probeLogEndBriefly(harness: Context): Promise<RequestVote | undefined> {
  return probeLogEnd(harness, probeTimeouts * harness.settings.electionMs[1]).catch(ignoreInconclusive);
}

/**
 * Follows up on rejections that suggest a lost entry. Throws `ViolationError` if the node's next vote request
 * confirms the loss. Otherwise returns that request, if the node sends one.
 */
export async function findLostEntry(harness: Context): Promise<RequestVote | undefined> {
  const request = await probeLogEndBriefly(harness);
  harness.judge.throwIfEntryLost(request);
  return request;
}

/** Says which rule it proves that a log has lost an entry, given where the log ends now. */
export type LossClaim = (end: Position) => RaftRuleName | undefined;

/** For a test case in which only a restart can have removed the entry. */
export function lostInRestart(rule: RaftRuleName): LossClaim {
  // No loss of entries leaves a log with only one of the two at 0, so the request itself may be wrong.
  return ({ index, term }) => ((index === 0) === (term === 0) ? rule : undefined);
}

/** For a test case whose last request ended at `index`. A log that ends elsewhere was not cut by that request. */
export function cutAt(index: number, rule: RaftRuleName): LossClaim {
  return (end) => (end.index === index ? rule : undefined);
}

/** Throws `ViolationError` if a vote request shows a log that cannot contain the acknowledged `entry`. */
export function requireEntry(request: RequestVote, entry: Position, when: string, claim?: LossClaim): void {
  const end = logEndIn(request);
  if (end.index >= entry.index && end.term >= entry.term) return;
  throw violation(
    { sent: request },
    `a log that contains entry ${entry.index} (term ${entry.term}), which it has acknowledged`,
    `n1 requested votes with a log that ends at ${end.index} (term ${end.term}) ${when}`,
    { proves: claim?.(end) },
  );
}
