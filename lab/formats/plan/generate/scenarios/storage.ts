/** Scenarios that test what a node has flushed when it acknowledges, and what it keeps. */
import { scenarioSource } from './source.ts';

export const leaderLosesPower = scenarioSource(
  'crashes/leader-loses-power',
  `# the leader loses power before it has flushed
  let old = leader
  let away = minority except old
  let near = followers except away
  # Every majority needs the leader while its disk is stalled.
  isolate away
  write x
  stall-disk old as stall
  try write x at old
  sleep 0.4 timeouts
  isolate near
  power-cut old
  end stall
  heal away
  restart old
  write y
  read x`,
);

export const followersLosePower = scenarioSource(
  'crashes/followers-lose-power',
  `# the followers lose power before they have flushed
  let old = leader
  let others = followers
  stall-disk others as stall
  try write x at old
  sleep 200ms
  isolate old
  power-cut others
  end stall
  restart
  write y
  read x`,
);

export const fullDisks = scenarioSource(
  'crashes/full-disks',
  `# the disks are full
  inject failing-disk all how=full
  sleep 400ms
  restart
  write x`,
);

export const readOnlyDisks = scenarioSource(
  'crashes/read-only-disks',
  `# the disks reject writes
  inject failing-disk all how=read-only
  sleep 400ms
  restart
  write x`,
);

export const powerCuts = scenarioSource(
  'snapshots/power-cuts',
  `# the power fails during a snapshot, and again just after the next one
  try snapshot all
  sleep 3ms
  power-cut all
  restart
  write x
  snapshot all
  power-cut all
  restart
  write y
  read-back`,
);

export const lateCopy = scenarioSource(
  'snapshots/late-copy',
  `# a copy of a snapshot arrives after later entries
  stop-clients
  let old = leader
  let a = follower
  let behind = minority except old a
  let ahead = minority except a behind
  repeat 16 InstallSnapshot to a as copy
  fall-behind a
  wait a installs-snapshot
  isolate behind
  write x
  drop AppendEntries from old
  end copy
  sleep 0.2 timeouts
  isolate ahead
  heal behind
  write y
  read x`,
);
