/**
 * Probes for legal habits of a node that the fake peers must adapt to. These probes take seconds, so the fixture
 * uses them only after a test case did not pass.
 */
import { waitForElection } from './actions.ts';
import { isAppend, lastIndexIn } from './calls.ts';
import { largeValue } from './commands.ts';
import { lostTo, votesRefused } from './delivery.ts';
import type { Harness } from './harness.ts';
import type { NodeHabits } from './profile.ts';

/** Each costs an election. Most of them may be unusable, and still leave `timeoutsInRange`. */
const timeoutsMeasured = 7;
/** A node with other timeouts hits the configured range now and then, but rarely this often. */
const timeoutsInRange = 3;
/** Scheduling and disk writes make a timeout look up to this much longer than it is. */
const delayFactor = 1.2;

/**
 * Returns the shortest and the longest election timeout that the node was seen to use, or undefined if the node
 * uses the configured range.
 */
export async function ownElectionTimeouts(harness: Harness): Promise<NodeHabits['electionMs']> {
  const [min, max] = harness.settings.electionMs;
  // Deny the votes instead of dropping the requests, because a node might wait for the responses.
  harness.peers.deliveryFilter = votesRefused;
  const measuredMs: number[] = [];
  let { term } = await waitForElection(harness);
  while (measuredMs.length < timeoutsMeasured) {
    const startMs = harness.time.nowMs;
    ({ term } = await waitForElection(harness, term));
    measuredMs.push(Math.round(harness.time.nowMs - startMs));
    if (measuredMs.filter((ms) => ms >= min && ms <= delayFactor * max).length >= timeoutsInRange)
      return undefined;
  }
  const [shortest, longest] = [Math.min(...measuredMs), Math.max(...measuredMs)];
  // Load on the machine delays messages, which scatters the measurements to both sides of the range.
  return shortest < min && longest > max ? undefined : [shortest, longest];
}

/**
 * n5 misses `missedEntries` entries, more than most libraries send in one AppendEntries. Of these entries,
 * `largeEntries` are so large that only a few fit into one message.
 */
const [missedEntries, largeEntries] = [200, 24];
/**
 * The limit on concurrent writes. With more, some leaders become so overloaded that they lose their lease.
 */
const concurrentWrites = 8;

/**
 * Returns whether the node, as leader, ever sends a leaderCommit that is beyond both the request's last entry
 * and the entries that the follower has acknowledged. Only such a request makes a follower that adopts
 * leaderCommit blindly commit a stale entry. So if this implementation never sends one, it may adopt it blindly.
 * The node must not compact its log during this probe.
 */
export async function sendsCommitBeyondEntries(harness: Harness): Promise<boolean> {
  const { peers } = harness;
  await harness.electNodeAndCommit();
  const seen = { isBeyond: false };
  let filter = lostTo('n5');
  peers.deliveryFilter = (to, call) => {
    const acknowledged = peers.follower(to).log.last.index;
    seen.isBeyond ||= isAppend(call) && call.leaderCommit > Math.max(lastIndexIn(call), acknowledged);
    return filter(to, call);
  };
  // The courses' networks do not limit the size of a message. Their leaders resend all that n5 has missed with
  // every write, which with large entries is more than the simulator allows.
  const large = harness.isCourseCode ? 0 : largeEntries;
  const values = Array.from({ length: missedEntries }, (_, at) => (at < large ? largeValue : 'one'));
  for (let at = 0; at < values.length && !seen.isBeyond; at += concurrentWrites)
    await Promise.all(
      values.slice(at, at + concurrentWrites).map((value) => harness.client.write('x', value)),
    );
  const { index } = peers.latestLog.last;
  filter = lostTo();
  await harness.time.until('n5 catches up with the log', () => seen.isBeyond || peers.has('n5', index));
  return seen.isBeyond;
}
