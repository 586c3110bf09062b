/** The rounds that the testkit also offers as scenarios. */
import { changeOf, everyFollower, isolate } from '../fault-template.ts';
import {
  burst,
  cut,
  dispensableFollowers,
  end,
  kill,
  messages,
  named,
  oneWay,
  sleep,
  step,
  until,
  untilNewLeaderWrites,
  type Round,
} from './round.ts';

/** A leader that has been replaced without knowing it must not serve a stale read. */
export const isolatedLeader: Round = {
  name: 'isolated-leader',
  nodesMin: 3,
  deposes: true,
  steps: [
    // The pause keeps the old leader from noticing the partition and stepping down before the reads.
    named('old', { kind: 'pause', target: 'leader' }),
    step(cut(everyFollower), untilNewLeaderWrites),
    step(burst('read', 'like:old'), end('old'), until('done', 150)),
  ],
};

/** A leader without a majority must not acknowledge a write, because the next leader will not have it. */
export const minorityWrite: Round = {
  name: 'minority-write',
  nodesMin: 3,
  deposes: true,
  steps: [
    named('old', isolate('leader', 'hold')),
    step(burst('write', 'like:old'), until('done', 50), untilNewLeaderWrites),
    step(burst('read', 'leader'), until('done', 20)),
  ],
};

/**
 * The leader can send but not receive. Its writes reach the followers and can commit later, so the leader must not
 * report that they failed. It may stay in office while its heartbeats arrive.
 */
export const asymmetricPartition: Round = {
  name: 'asymmetric-partition',
  nodesMin: 3,
  deposes: false,
  steps: [
    named('deaf', oneWay('leader', 'inbound')),
    // The long wait lets the node, rather than the client, decide the outcome.
    step(burst('write', 'like:deaf'), until('done', 1_700), end('deaf'), until('write', 20)),
    step(burst('read', 'leader'), until('done', 20)),
  ],
};

/**
 * The link between the leader and one follower is cut, and the other nodes reach both. Each end of that link sees a
 * majority, but the two must not serve different values, even after the follower has timed out.
 */
export const bridge: Round = {
  name: 'bridge',
  nodesMin: 3,
  deposes: false,
  steps: [
    step(cut('followers:1', 'leader'), until('write', 20)),
    step(burst('read', 'all'), sleep(450), until('write', 20)),
    step(burst('read', 'all'), until('done', 50)),
  ],
};

/**
 * A minority is isolated while another follower is demoted to a learner. The new configuration has no majority
 * without the isolated nodes, so once the change has succeeded, no write may be acknowledged before the heal.
 */
export const partitionDuringMembershipChange = (nodes: number): Round => ({
  name: 'partition-during-membership-change',
  nodesMin: 3,
  deposes: false,
  steps: [
    named('away', cut(dispensableFollowers(nodes))),
    // A node may refuse the change, or leave it pending, until the partition heals.
    step(changeOf('demote', 'followers:1'), until('done', 150)),
    step(burst('write', 'leader'), until('done', 150), end('away'), until('write', 100)),
  ],
});

/**
 * A follower falls so far behind that it needs a snapshot, and its links are cut during the transfer. It must
 * install the whole snapshot of the next leader, ignore a late copy of it, and serve its data.
 */
export const partitionDuringSnapshotInstall: Round = {
  name: 'partition-during-snapshot-install',
  nodesMin: 3,
  deposes: false,
  steps: [
    named('away', isolate('followers:1', 'close'), until('write', 20)),
    named('slow', { kind: 'bandwidth', target: 'like:away', kilobytesPerSecond: 40 }),
    named(
      'behind',
      { kind: 'fall-behind', target: 'like:away', cut: 'close' },
      until('done', 900),
      end('behind', 'away'),
      until('sends-snapshot', 100),
    ),
    named('cut', isolate('like:away', 'close'), end('slow')),
    named('old', { kind: 'pause', target: 'leader' }),
    named(
      'copy',
      messages('repeat', 'InstallSnapshot', { upTo: 16 }),
      end('cut'),
      until('installs-snapshot', 400),
      end('old'),
      until('write', 50),
    ),
    step({ kind: 'snapshot', target: 'like:away' }, sleep(150), end('copy'), sleep(50)),
    step(burst('read', 'like:away'), until('done', 100)),
  ],
};

/** All nodes are killed at once and restarted. Every acknowledged write must survive. */
export const restartAll: Round = {
  name: 'restart-all',
  nodesMin: 1,
  deposes: true,
  steps: [
    named('down', kill('all'), end('down'), until('write', 500)),
    step(burst('read', 'all'), until('done', 50)),
  ],
};

/**
 * A follower is killed before a write, and the other nodes after it. It restarts with a shorter log as part of a
 * smallest majority, and must not be elected (Raft §5.4.1). A node with a complete log could hide a bug by winning
 * first. So the others of that majority are cut off from each other or, if there is only one, start later.
 */
export function staggeredKills(nodes: number): Round {
  const surplus = Math.floor((nodes - 3) / 2);
  const restart = nodes > 3 ? [end('short', 'rest'), sleep(600)] : [end('short'), end('rest'), sleep(1_600)];
  return {
    name: 'staggered-kills',
    nodesMin: 3,
    deposes: true,
    steps: [
      named('short', kill('followers:1'), until('write', 300)),
      ...(surplus > 0 ? [step(kill(`followers:${surplus}`))] : []),
      ...(nodes > 3 ? [step(cut('followers:1', everyFollower))] : []),
      step(kill('leader')),
      named('rest', kill('all'), ...restart),
    ],
  };
}
