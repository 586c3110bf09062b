/**
 * Membership changes at the leader (Raft §6, thesis §4). Only one change runs at a time, and a configuration
 * takes effect when it is committed. New voters first catch up as learners. Adding or removing one voter
 * takes a single step; larger changes go through a joint configuration.
 */
import type { Configuration, Membership } from './configuration.ts';
import { isJoint, isSettledAs, isVoter, leaveJoint } from './configuration.ts';
import type { ChangeOutcome, RequestId } from './effects.ts';
import type { LogIndex, NodeId } from './ids.ts';
import type { Progress } from './progress.ts';
import { countVotes } from './quorum.ts';
import { becomeFollower } from './roles.ts';
import { replicate } from './sending.ts';
import type { Leader, State } from './state.ts';

/**
 * A learner within this many entries of the leader's last index counts as caught up. Under load, about this
 * many entries are always in flight.
 */
const caughtUpWithin = 256;

export function onChange(
  state: State,
  { request, target, onTopOf }: { request: RequestId; target: Membership; onTopOf: LogIndex },
): void {
  const respond = (outcome: ChangeOutcome): void => void state.changes.push({ request, outcome });
  const { role, configuration } = state;
  if (role.kind !== 'leader') {
    respond('not-leader');
    return;
  }
  const { rules } = state;
  const isBusy = role.change !== null || role.transfer !== null || isJoint(configuration);
  if (!rules.mayChange(isBusy, role.lastChange, state.commit)) {
    respond('in-progress');
    return;
  }
  if (onTopOf !== configuration.index) {
    respond('stale');
    return;
  }
  if (isSettledAs(configuration, target)) {
    respond('done');
    return;
  }
  const { voters, learners } = configuration;
  const newNodes = target.voters.filter((node) => !voters.includes(node) && !learners.includes(node));
  role.change = {
    request,
    target,
    before: { voters, learners },
    stage: 'catching-up',
    ticksLeft: state.timing.catchUpTicks,
  };
  if (newNodes.length > 0) {
    propose(state, role, rules.towards(configuration, { voters, learners: [...learners, ...newNodes] }));
  }
}

function propose(state: State, leader: Leader, configuration: Configuration): void {
  const index = state.log.lastIndex + 1;
  state.log.append({ index, term: state.term, payload: { kind: 'configuration', configuration } });
  leader.lastChange = index;
}

/** Advances the timers of a pending membership change or leadership transfer. */
export function tickMembership(state: State, leader: Leader): void {
  const { change, transfer } = leader;
  if (change?.stage === 'catching-up') change.ticksLeft -= 1;
  if (transfer !== null) {
    transfer.ticksLeft -= 1;
    // The target did not take over in time, so abort the transfer and remain leader.
    if (transfer.ticksLeft <= 0) leader.transfer = null;
  }
}

/**
 * Moves a pending membership change or leadership transfer to its next stage, if it is ready. A leader calls
 * this in every `takeEffects`.
 */
export function advanceMembership(state: State, leader: Leader): void {
  if (leader.lastChange <= state.commit) {
    const { configuration } = state;
    if (!isJoint(configuration)) advanceChange(state, leader);
    else if (state.rules.leavesJoint(leader.change !== null))
      propose(state, leader, leaveJoint(configuration));
  }
  if (leader.transfer !== null) advanceTransfer(state, leader);
  if (state.rules.mustLeave(state.configuration, state.id)) stepDownAfterRemoval(state, leader);
}

function advanceChange(state: State, leader: Leader): void {
  const { change } = leader;
  if (change === null) return;
  const { towards } = state.rules;
  switch (change.stage) {
    case 'catching-up':
      if (isReady(state, leader, change.target)) {
        change.stage = 'changing';
        propose(state, leader, towards(state.configuration, change.target));
      } else if (change.ticksLeft <= 0) {
        change.stage = 'going-back';
        if (isSettledAs(state.configuration, change.before)) finish(state, leader, 'not-caught-up');
        else propose(state, leader, towards(state.configuration, change.before));
      }
      return;
    case 'changing':
      finish(state, leader, isSettledAs(state.configuration, change.target) ? 'done' : 'given-up');
      return;
    case 'going-back':
      finish(state, leader, 'not-caught-up');
      return;
  }
}

function finish(state: State, leader: Leader, outcome: ChangeOutcome): void {
  if (leader.change === null) return;
  state.changes.push({ request: leader.change.request, outcome });
  leader.change = null;
}

/** Whether every new voter has caught up, and a quorum of the next configuration was recently active. */
function isReady(state: State, leader: Leader, target: Membership): boolean {
  const added = target.voters.filter((node) => !isVoter(state.configuration, node));
  const caughtUp = added.every((node) => {
    const progress = leader.progress.get(node);
    return progress?.state === 'replicate' && progress.match + caughtUpWithin >= state.log.lastIndex;
  });
  const next = state.rules.towards(state.configuration, target);
  const isActive = (node: NodeId): boolean =>
    node === state.id || (leader.progress.get(node)?.isRecentlyActive ?? false);
  return state.rules.mayPromote(caughtUp, countVotes(next, isActive) === 'won');
}

/** Steps down after this leader's removal, and tells the best successor to campaign (Raft §6). */
function stepDownAfterRemoval(state: State, leader: Leader): void {
  // Send the new commit index first, because the followers will have no leader to learn it from afterwards.
  replicate(state, leader);
  const successor = bestSuccessor(state, leader);
  if (successor !== undefined) state.outbox.send(successor, { kind: 'timeout-now', term: state.term });
  becomeFollower(state, state.term, null);
}

/** Returns the voter with the highest match index, preferring recently active voters. */
function bestSuccessor({ configuration }: State, leader: Leader): NodeId | undefined {
  const voters = [...leader.progress].filter(([peer]) => isVoter(configuration, peer));
  const fitness = ({ isRecentlyActive, match }: Progress): number => (isRecentlyActive ? match : -1);
  return voters.sort(([, a], [, b]) => fitness(b) - fitness(a))[0]?.[0];
}

/** Starts a leadership transfer to `wanted`, or to the best successor if `wanted` is null (thesis §3.10). */
export function onTransfer(state: State, wanted: NodeId | null): void {
  const { role } = state;
  if (role.kind !== 'leader') return;
  const to = wanted ?? bestSuccessor(state, role);
  if (to === undefined || to === state.id || !isVoter(state.configuration, to)) return;
  role.transfer = { to, timeoutNowSent: false, ticksLeft: state.timing.electionTicksMax };
}

function advanceTransfer(state: State, leader: Leader): void {
  const { transfer } = leader;
  if (transfer === null || transfer.timeoutNowSent) return;
  const match = leader.progress.get(transfer.to)?.match ?? 0;
  if (!state.rules.mayHandOver(match, state.log.lastIndex)) return;
  transfer.timeoutNowSent = true;
  leader.hasHandedOver = true;
  state.outbox.send(transfer.to, { kind: 'timeout-now', term: state.term });
}
