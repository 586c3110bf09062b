/** Scenarios that test client requests under late messages and bad links. */
import { scenarioSource, type ScenarioSource } from './source.ts';

const shortLoss = `
  inject lost-answers leader cut=black-hole
  sleep 25ms
  heal leader
  sleep 75ms`;

export const duplicates = scenarioSource(
  'clients/duplicates',
  `# requests and messages arrive twice
  let one = follower
  let other = follower
  try repeat 8 AppendEntries entries as copies
  # In each short loss, enough clients remain to see what those requests did.
  ${shortLoss.repeat(4).trim()}
  inject slicer one averageBytes=128 variationBytes=64 delayUs=100
  end copies
  inject reset other afterMs=100
  sleep 450ms`,
);

export const lateRequests = scenarioSource(
  'clients/late-requests',
  `# requests arrive after their retries
  let old = leader
  inject lost-requests old cut=hold as late
  isolate old as away
  write x
  end away
  sleep 700ms
  end late
  sleep 100ms`,
);

/** The followers' round trip must outlast a status poll, but still let them elect a leader. */
export const readBeforeCommit = (timeoutMs: number): ScenarioSource =>
  scenarioSource(
    'clients/read-before-commit',
    `# a new leader gets reads before it can commit
  let old = leader
  let others = followers
  # These followers confirm the next leader before they can accept its entries.
  let behind = minority except old
  isolate behind from old
  # The leader acknowledges a write, but its followers never learn that it is committed.
  delay all -> old by 0.3 timeouts
  delay others -> others by ${Math.min(120, Math.ceil(timeoutMs / 5))}ms
  try write x at old
  sleep 0.05 timeouts
  cut old -> all
  try drop AppendEntries entries
  wait others leads within 8 timeouts
  send 5 reads to leader
  try read x at all
  try wait responses within 0.7 timeouts`,
  );

export const slowFollower = scenarioSource(
  'clients/slow-follower',
  `# a follower behind a slow link gets a read while an earlier one is waiting
  let slow = follower
  delay all -> slow by 0.3 timeouts
  try read x at slow
  sleep 0.05 timeouts
  write x
  try read x at slow
  try wait responses within 1 timeout`,
);

export const lateHeartbeatResponses = scenarioSource(
  'clients/late-heartbeat-responses',
  `# a deposed leader gets a read, and then the responses to its earlier heartbeats
  stop-clients
  let old = leader
  let new = follower
  write x
  sleep 0.1 timeouts
  drop RequestVote to old
  drop AppendEntries to old
  hold AppendEntries responses to old as late
  try read x at old
  sleep 2ms
  try transfer new
  wait new is-elected within 2 timeouts
  write x at new
  drop AppendEntries from old
  try read x at old
  sleep 2ms
  end late
  try wait responses within 0.3 timeouts`,
);

export const retriesAfterSnapshot = scenarioSource(
  'clients/retries-after-snapshot',
  `# clients retry at a node that knows their first attempts only from its snapshot
  let a = follower
  inject lost-answers leader cut=black-hole
  sleep 100ms
  heal
  snapshot a
  kill a
  restart a
  sleep 250ms`,
);
