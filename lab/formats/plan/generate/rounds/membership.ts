/** Rounds that interrupt a membership change at each of its stages. */
import type { Fault } from '../../plan.ts';
import { changeOf } from '../fault-template.ts';
import {
  burst,
  cut,
  delay,
  dispensableFollowers,
  end,
  kill,
  messages,
  named,
  oneWay,
  sleep,
  step,
  until,
  type Round,
} from './round.ts';

const delayMs = 100;
/** Stretches each stage of a change, so that a real fault can land in it. */
const slowLeader = (direction: 'inbound' | 'outbound'): Fault => delay('leader', direction, delayMs);
const untilJoint = until('appends-configuration', 40);
const untilLeavingJoint = until('appends-configuration', delayMs);

/** A new leader that cannot commit an entry of its own term must not begin a change. */
export const changeBeforeCommit = (nodes: number): Round => ({
  name: 'change-before-commit',
  nodesMin: 3,
  deposes: true,
  steps: [
    named('away', cut(dispensableFollowers(nodes))),
    named('old', cut('leader')),
    step(burst('write', 'like:old', 1), until('no-leader', 500)),
    step(messages('lose', 'AppendEntries', { entries: true }), end('old'), until('leader', 200), end('away')),
    step(changeOf('demote', 'followers:1'), sleep(300)),
  ],
});

/**
 * The cluster splits in a joint configuration that all nodes know. One side has a majority of only the new voters,
 * and the other of only the old ones.
 */
export const splitWhileJoint: Round = {
  name: 'split-while-joint',
  nodesMin: 5,
  deposes: true,
  steps: [
    named('near', burst('read', 'followers:1', 1)),
    step(slowLeader('inbound')),
    step(changeOf('demote', 'followers:2'), untilJoint, untilLeavingJoint, sleep(10)),
    step(cut('unlike:near'), sleep(700)),
  ],
};

/**
 * One follower learns of a change only from the leader's snapshot, and another restarts from its own. Both snapshots
 * must have the configuration, and the sessions of the clients that are about to retry.
 */
export const snapshotAfterChange: Round = {
  name: 'snapshot-after-change',
  nodesMin: 4,
  deposes: false,
  steps: [
    named('away', cut('followers:1')),
    step(changeOf('demote', 'followers:1'), until('done', 50)),
    named('behind', { kind: 'fall-behind', target: 'like:away', cut: 'close' }, until('done', 900)),
    named('lost', { kind: 'lost-answers', target: 'leader', cut: 'black-hole' }, sleep(100), end('lost')),
    step(
      { kind: 'snapshot', target: 'all' },
      sleep(50),
      end('away', 'behind'),
      until('installs-snapshot', 100),
    ),
    named('down', kill('followers:1'), end('down'), sleep(250)),
  ],
};

/** Like `splitWhileJoint`, but only the leader's side learns that the joint configuration is committed. */
export const splitEnteringJoint: Round = {
  name: 'split-entering-joint',
  nodesMin: 5,
  deposes: true,
  steps: [
    named('near', burst('read', 'followers:1', 1)),
    step(slowLeader('outbound')),
    step(changeOf('remove', 'followers:2'), untilJoint, untilLeavingJoint),
    step(cut('unlike:near'), sleep(700)),
  ],
};

/** The leader is deposed before its joint configuration commits. The next leader must complete the change. */
export const inheritedChange: Round = {
  name: 'inherited-change',
  nodesMin: 5,
  deposes: true,
  steps: [
    step(slowLeader('inbound')),
    step(changeOf('demote', 'followers:2'), untilJoint, sleep(10)),
    step(cut('leader'), until('write', 400)),
  ],
};

/**
 * Only the outgoing voters get the entry that ends a joint configuration, so one of them must lead next. The old
 * leader stays away for `awayMs`.
 */
export const outgoingVotersAhead = (awayMs: number): Round => ({
  name: 'outgoing-voters-ahead',
  nodesMin: 5,
  deposes: true,
  steps: [
    named('old', slowLeader('inbound')),
    named('outgoing', changeOf('demote', 'followers:2'), untilJoint, sleep(10)),
    named('unaware', oneWay('like:old', 'outbound', 'unlike:outgoing'), untilLeavingJoint, sleep(10)),
    step(cut('like:old'), end('old', 'unaware'), sleep(awayMs)),
  ],
});
