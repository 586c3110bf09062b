/** Assertions about the node's log, which its votes and vote requests reveal. */
import type { Call } from '../../../formats/history/rpc.ts';
import { isUpToDate, type Position } from '../../../check/invariants/term-log.ts';
import { FakeLog } from '../fake-log.ts';
import { probeLogEnd, probeLogEndBriefly, requireEntry, type LossClaim } from '../log-end.ts';
import { urgentVoteRequest } from '../request-vote.ts';
import { violation } from '../outcome.ts';
import type { FakeLeader } from '../fake-leader.ts';
import type { Harness } from '../harness.ts';
import { isGrant } from '../witness.ts';

/** Asserts that a vote request reports `last` as the end of the node's log. */
export function reportLogEnd(call: Call, last: Position, why: string): void {
  if (call.type !== 'RequestVote') return;
  const { lastLogIndex, lastLogTerm } = call;
  if (lastLogIndex !== last.index || lastLogTerm !== last.term)
    throw violation(
      { sent: call },
      `a log that ends at ${last.index} (term ${last.term}), ${why}`,
      `n1 reported that its log ends at ${lastLogIndex} (term ${lastLogTerm})`,
    );
}

/** Stops the fake leader, and asserts that the node's next election reports the end of that leader's log. */
export async function reportLogOf(harness: Harness, leader: FakeLeader, why: string): Promise<void> {
  harness.stopLeader();
  reportLogEnd(await probeLogEnd(harness, undefined, leader.term), leader.log.last, why);
}

/**
 * Stops the fake leader, and asserts that the node's next vote request shows a log that contains `entry`. A node
 * that has lost its configuration along with its log starts no election. It is caught when it votes for a
 * candidate that does not have the entry.
 */
export async function retainEntry(
  harness: Harness,
  entry: Position,
  when: string,
  claim?: LossClaim,
): Promise<void> {
  harness.stopLeader();
  const request = await probeLogEndBriefly(harness);
  if (request === undefined) await notVoteWithout(harness, entry, when);
  requireEntry(request ?? (await probeLogEnd(harness)), entry, when, claim);
}

async function notVoteWithout(harness: Harness, entry: Position, when: string): Promise<void> {
  const { judge, peers } = harness;
  const initial = new FakeLog(harness.commands.first).last;
  if (isUpToDate(initial, entry)) return;
  judge.throwIfViolated();
  const call = urgentVoteRequest(harness, peers.newTerm(), initial);
  const response = await peers.whileIsolated(() => peers.call('n5', call));
  // Replace the judge's own violation, which would blame the rule for votes instead of the lost entry.
  if (isGrant(response))
    judge.violation = violation(
      { granted: response },
      `a log that contains entry ${entry.index} (term ${entry.term}), which it has acknowledged`,
      `n1 started no election ${when}, and voted for a candidate whose log ends at ${initial.index} (term ${initial.term})`,
    );
  judge.throwIfViolated();
}
