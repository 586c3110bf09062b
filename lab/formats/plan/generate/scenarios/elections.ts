/** Scenarios that test votes, and what a node carries over from an earlier term. */
import { scenarioSource } from './source.ts';

export const restartedVoter = scenarioSource(
  'elections/restarted-voter',
  `# a node loses power just after voting
  let old = leader
  let voter = follower
  let others = followers except voter
  # The others miss the first election, and nothing that the voter sends arrives, so they do not learn of the term.
  cut voter -> all
  drop RequestVote to others
  isolate old
  wait voter votes within 4 timeouts
  let candidate = receiver
  isolate candidate
  power-cut voter
  restart voter
  sleep 0.4 timeouts
  heal old
  try wait campaigns within 2 timeouts
  sleep 0.2 timeouts`,
  { nodesMin: 5 },
);

export const stalledDisks = scenarioSource(
  'elections/stalled-disks',
  `# disks stall during an election, and the power fails before the votes are flushed
  let old = leader
  let voter = follower
  cut voter -> all
  stall-disk voter as stall
  write x
  # With a shorter log, the voter has no reason to refuse.
  isolate voter from old
  write x
  isolate old
  write x
  heal old
  sleep 0.4 timeouts
  let new = leader
  let others = followers
  isolate voter
  stall-disk others as stall
  sleep 0.1 timeouts
  isolate new
  sleep 1.3 timeouts
  power-cut others
  end stall
  restart
  sleep 1 timeout`,
  { nodesMin: 5 },
);

export const concurrentCandidates = scenarioSource(
  'elections/concurrent-candidates',
  `# several nodes run for leader at once
  stop-clients
  sleep 0.1 timeouts
  isolate leader
  delay all by 0.22 timeouts
  sleep 2.7 timeouts`,
);

export const slowStart = scenarioSource(
  'elections/slow-start',
  `# all nodes start together behind slow links, so that their campaigns overlap
  stop-clients
  let far = follower
  delay all by 0.1 timeouts
  delay far by 0.04 timeouts
  ${'converge\nkill all\nrestart\nwait leader\nsend 1 write to all\n'.repeat(3)}`,
);

export const singleVoter = scenarioSource(
  'elections/single-voter',
  `# candidates reach only one voter
  stop-clients
  let voter = follower
  let late = follower
  let later = follower
  let others = followers except voter
  # Only the voter misses the last entry, so it does not become a candidate.
  isolate voter from leader
  write x
  delay late -> all by 0.07 timeouts
  delay later -> all by 0.17 timeouts
  drop RequestVote to others
  isolate leader
  wait votes within 4 timeouts
  try wait votes within 3 timeouts
  sleep 0.2 timeouts`,
  { nodesMin: 5 },
);

export const votesOfSeveralTerms = scenarioSource(
  'elections/votes-of-several-terms',
  `# votes of earlier elections arrive late, and must not add up to a majority
  let old = leader
  let away = minority except old
  let one = follower
  let other = follower
  isolate away
  drop RequestVote to other as unasked
  # Only the old leader can win, because the two followers that it reaches lack its last entry.
  isolate old
  try write x at old
  wait no-leader within 6 timeouts
  heal old
  wait votes within 4 timeouts
  sleep 0.07 timeouts
  hold RequestVote responses from one as late
  wait votes within 4 timeouts
  sleep 0.07 timeouts
  drop RequestVote to one
  end unasked
  wait votes within 4 timeouts
  end late
  sleep 0.2 timeouts`,
  { nodesMin: 5 },
);

export const oldAcknowledgements = scenarioSource(
  'elections/old-acknowledgements',
  `# a leader is elected again, and gets an acknowledgement from its earlier term
  stop-clients
  let old = leader
  let near = follower
  let starved = minority except old near
  let far = followers except near
  isolate far
  send 30 writes to old
  sleep 0.15 timeouts
  hold 1 AppendEntries entries responses from near as late
  send 1 write to old
  write x
  # The old leader has the longest log in this election, but must not win it.
  let new = leader
  isolate new
  heal far
  write x
  heal new
  sleep 0.5 timeouts
  isolate near
  drop AppendEntries entries from old to starved
  try transfer old
  wait old is-elected within 2 timeouts
  sleep 0.07 timeouts
  send 40 writes to old
  sleep 0.15 timeouts
  end late
  sleep 0.3 timeouts`,
  { nodesMin: 5 },
);

export const longTail = scenarioSource(
  'elections/long-tail',
  `# a leader is elected with more uncommitted entries than fit into one message
  stop-clients
  let old = leader
  let away = minority except old
  isolate away
  isolate old
  send 10 writes of 60kB to old
  wait old has-uncommitted within 2 timeouts
  wait no-leader within 6 timeouts
  heal old
  wait old leads within 6 timeouts
  write x`,
);
