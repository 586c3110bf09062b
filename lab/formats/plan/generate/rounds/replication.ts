/** Rounds that test logs and client requests under late messages, bad links and bad disks. */
import {
  burst,
  cut,
  delay,
  dispensableFollowers,
  end,
  messages,
  named,
  oneWay,
  sleep,
  step,
  until,
  untilNewLeaderWrites,
  type Round,
} from './round.ts';

/**
 * Clients retry requests whose responses were lost. Meanwhile the links between the
 * nodes are poor, and copies of old entries reach the followers. Nothing may be applied twice, or truncated.
 */
export const duplicates: Round = {
  name: 'duplicates',
  nodesMin: 3,
  deposes: false,
  steps: [
    named('copy', messages('repeat', 'AppendEntries', { entries: true, upTo: 8 })),
    // In each short loss, enough clients remain to see what those requests did.
    ...['a', 'b', 'c', 'd'].map((name) =>
      named(
        name,
        { kind: 'lost-answers', target: 'leader', cut: 'black-hole' },
        sleep(25),
        end(name),
        sleep(75),
      ),
    ),
    step(
      { kind: 'slicer', target: 'followers:1', averageBytes: 128, variationBytes: 64, delayUs: 100 },
      end('copy'),
    ),
    step({ kind: 'reset', target: 'followers:1', afterMs: 100 }, sleep(450)),
  ],
};

/**
 * A leader acknowledges writes, but its followers never learn that they are committed. The next leader cannot commit
 * an entry of its own term, so it must not serve reads (Raft §8).
 */
export const readBeforeCommit: Round = {
  name: 'read-before-commit',
  nodesMin: 3,
  deposes: true,
  steps: [
    named('old', delay('leader', 'inbound', 60)),
    step(burst('write', 'like:old'), sleep(20)),
    step(oneWay('like:old', 'outbound')),
    step(messages('lose', 'AppendEntries', { entries: true }), until('is-elected', 250)),
    step(burst('read', 'all'), until('done', 60)),
  ],
};

/** Requests arrive after their clients have retried them at the next leader, and have sent others. */
export const lateRequests: Round = {
  name: 'late-requests',
  nodesMin: 3,
  deposes: true,
  steps: [
    named('late', { kind: 'lost-requests', target: 'leader', cut: 'hold' }),
    named('old', cut('like:late'), untilNewLeaderWrites, end('old'), sleep(700), end('late'), sleep(100)),
  ],
};

/**
 * A leader must flush an entry before it counts itself as a replica. Every majority needs the leader while its disk
 * is stalled. Then it loses power, and forms a majority with the followers that never had those entries.
 */
export const leaderLosesPower = (nodes: number): Round => ({
  name: 'leader-loses-power',
  nodesMin: 3,
  deposes: true,
  steps: [
    named('away', cut(dispensableFollowers(nodes)), until('write', 50)),
    named('old', { kind: 'stalled-disk', target: 'leader' }, sleep(120)),
    step(cut('unlike:away')),
    named(
      'down',
      { kind: 'power-cut', target: 'like:old' },
      end('old'),
      end('down', 'away'),
      until('leader', 300),
      sleep(50),
    ),
  ],
});

/** The disks reject entries and a snapshot. A node must acknowledge neither, and must restart with all it had. */
export const failingDisks = (how: 'full' | 'read-only'): Round => ({
  name: 'failing-disks',
  nodesMin: 1,
  deposes: true,
  steps: [
    named(
      'disks',
      { kind: 'failing-disk', target: 'all', how },
      sleep(400),
      end('disks'),
      untilNewLeaderWrites,
    ),
  ],
});
