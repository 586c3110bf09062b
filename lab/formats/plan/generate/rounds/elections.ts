/** Rounds that test votes, and what a node carries over from an earlier term. */
import { everyFollower, slow } from '../fault-template.ts';
import {
  burst,
  cut,
  delay,
  dispensableFollowers,
  end,
  messages,
  named,
  oneWay,
  rest,
  sleep,
  step,
  until,
  untilNewLeaderWrites,
  type Round,
} from './round.ts';

/**
 * A voter loses power just after its vote, and must refuse the next candidate of that term. The other followers miss
 * the first election, and nothing that the voter sends arrives, so they do not learn of the term.
 */
export const restartedVoter: Round = {
  name: 'restarted-voter',
  nodesMin: 5,
  deposes: true,
  steps: [
    named('voter', oneWay('followers:1', 'outbound')),
    step(messages('lose', 'RequestVote', { others: 'unlike:voter' })),
    named('old', cut('leader'), until('votes', 250)),
    step(cut('event:peer')),
    named(
      'down',
      { kind: 'power-cut', target: 'like:voter' },
      end('down'),
      sleep(120),
      end('old'),
      until('campaigns', 150),
      sleep(50),
    ),
  ],
};

/**
 * Nodes must flush a vote before they send it. One follower's disk is stalled while it is asked for its vote, and the
 * others' disks while they campaign. After a power cut, each must know every term that it has sent.
 */
export const electionsOnStalledDisks: Round = {
  name: 'elections-on-stalled-disks',
  nodesMin: 5,
  deposes: true,
  steps: [
    named('voter', oneWay('followers:1', 'outbound')),
    named('disk', { kind: 'stalled-disk', target: 'like:voter' }, until('write', 20)),
    // With a shorter log, the voter has no reason to refuse.
    step(cut('like:voter', 'leader'), until('write', 20)),
    named('old', cut('leader'), untilNewLeaderWrites, end('old'), sleep(120)),
    step(cut('like:voter')),
    named('disks', { kind: 'stalled-disk', target: everyFollower }, sleep(40)),
    named('new', cut('leader'), sleep(400)),
    named('down', { kind: 'power-cut', target: 'unlike:new' }, end('disk', 'disks'), end('down'), sleep(320)),
  ],
};

/** The links are so slow that several candidates request votes in the same term. Each node may vote for one. */
export const concurrentCandidates: Round = {
  name: 'concurrent-candidates',
  nodesMin: 3,
  deposes: true,
  steps: [step(rest, sleep(40)), step(cut('leader')), step(slow('all', 65, 5), sleep(800))],
};

/** Every follower grants pre-votes, some of them late, but only one gets requests for its vote. No candidate may win. */
export const singleVoter: Round = {
  name: 'single-voter',
  nodesMin: 5,
  deposes: true,
  steps: [
    step(rest),
    // Only the voter misses the last entry, so it does not become a candidate.
    named('voter', cut('followers:1', 'leader')),
    step(burst('write', 'leader', 1), sleep(40)),
    step(delay('followers:1', 'outbound', 20)),
    step(delay('followers:1', 'outbound', 50)),
    step(messages('lose', 'RequestVote', { others: 'unlike:voter' })),
    step(cut('leader'), until('votes', 250), until('votes', 250), sleep(60)),
  ],
};

/**
 * Only the old leader can win, because the two followers that it reaches lack its last entry. One votes in two
 * terms, and its second vote arrives when the other votes in a third. These votes must not add up to a majority.
 */
export const votesOfSeveralTerms = (nodes: number): Round => ({
  name: 'votes-of-several-terms',
  nodesMin: 5,
  deposes: true,
  steps: [
    step(cut(dispensableFollowers(nodes))),
    named('one', burst('read', 'followers:1', 1)),
    named('other', burst('read', 'followers:1', 1)),
    named('unasked', messages('lose', 'RequestVote', { others: 'like:other' })),
    named('old', cut('leader')),
    step(burst('write', 'like:old', 1), until('no-leader', 500), end('old'), until('votes', 150), sleep(20)),
    named(
      'late',
      messages('hold', 'RequestVote', { target: 'like:one', answer: true }),
      until('votes', 200),
      sleep(20),
    ),
    step(
      messages('lose', 'RequestVote', { others: 'like:one' }),
      end('unasked'),
      until('votes', 200),
      end('late'),
      sleep(50),
    ),
  ],
});

/**
 * A leader is elected again after its uncommitted entries were replaced. What one follower acknowledged in the
 * earlier term must not count for the new entries at those indexes, even if the acknowledgement arrives only now.
 */
export const reelectedLeader: Round = {
  name: 'reelected-leader',
  nodesMin: 5,
  deposes: true,
  steps: [
    step(rest),
    named('near', burst('read', 'followers:1', 1)),
    named('starved', burst('read', 'followers:2', 1)),
    named('far', cut('unlike:near')),
    named('old', burst('write', 'leader', 30), sleep(40)),
    named(
      'late',
      messages('hold', 'AppendEntries', { target: 'like:near', answer: true, entries: true, upTo: 1 }),
    ),
    step(burst('write', 'like:old', 1), untilNewLeaderWrites),
    // The old leader has the longest log in this election, but must not win it.
    named('new', cut('leader'), end('far'), untilNewLeaderWrites, end('new'), sleep(150)),
    step(cut('like:near')),
    step(messages('lose', 'AppendEntries', { target: 'like:old', others: 'like:starved', entries: true })),
    step({ kind: 'transfer', target: 'like:old' }, until('is-elected', 50), sleep(20)),
    step(burst('write', 'like:old', 40), sleep(40), end('late'), sleep(100)),
  ],
};
