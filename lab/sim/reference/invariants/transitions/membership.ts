/** Checks how a leader changes the configuration and transfers its leadership (Raft §6; thesis §3.10, §4). */
import { isMember, isVoter, members, type Configuration } from '@raft-lab/node/core/configuration.ts';
import type { RequestId } from '@raft-lab/node/core/effects.ts';
import type { LogIndex, NodeId } from '@raft-lab/node/core/ids.ts';
import { checkLeaderAcceptsCommands } from '../../../../check/invariants/rules/client-responses.ts';
import {
  checkChangeAfterOwnCommit,
  checkNewVoterCaughtUp,
  checkOneChangeAtATime,
  checkRemovedLeaderStepsDown,
  checkRemovedNodeNotified,
  checkTransferTargetCaughtUp,
  checkTransferToVoter,
} from '../../../../check/invariants/rules/membership.ts';
import type { LeaderChecker } from './leadership.ts';
import { changesConfiguration, remainsLeader, type Transition } from './transition.ts';

export class MembershipChecker {
  /** The indexes of the configuration entries in the log, in order. */
  #configIndexes: LogIndex[];
  /**
   * The target of the latest leadership transfer. Null means "the voter with the longest log", and undefined
   * means that no transfer was requested.
   */
  #transferTarget: NodeId | null | undefined;

  constructor(initialConfigIndexes: readonly LogIndex[]) {
    this.#configIndexes = [...initialConfigIndexes];
  }

  /**
   * Records new configuration entries and leadership transfer requests. Called on followers and candidates
   * too.
   */
  update({ before, after, inputs, effects: { append } }: Transition): void {
    for (const input of inputs)
      if (input.kind === 'transfer' && (input.to === null || isVoter(before.status, input.to)))
        this.#transferTarget = input.to;
    if (before.status.role !== 'leader' || after.status.role !== 'leader') this.#transferTarget = undefined;
    if (append === null) return;
    const { truncateFrom, entries } = append;
    if (truncateFrom !== null)
      this.#configIndexes = this.#configIndexes.filter((index) => index < truncateFrom);
    for (const { index, payload } of entries)
      if (payload.kind === 'configuration') this.#configIndexes.push(index);
  }

  /** @param snapshotIndex the last index of the node's latest snapshot. The log has all later entries. */
  check(transition: Transition, leader: LeaderChecker, snapshotIndex: LogIndex): void {
    const { node, after, effects, outgoing, report } = transition;
    for (const { index, payload } of effects.append?.entries ?? [])
      if (payload.kind === 'configuration')
        this.#checkNewConfiguration(transition, leader, index, payload.configuration);
    report(checkRemovedLeaderStepsDown(node, after.status, after.status.configIndex));
    for (const { to, message } of outgoing)
      if (message.kind === 'timeout-now') checkTransfer(transition, leader, to);
    if (!remainsLeader(transition)) return;
    this.#checkCommands(transition);
    if (changesConfiguration(transition)) checkRemovals(transition, leader, snapshotIndex);
  }

  #checkCommands({ node, after, inputs, effects, outgoing, report }: Transition): void {
    const target = this.#transferTarget;
    // A leader may reject commands while it transfers its leadership to a voter.
    if (target === null || (target !== undefined && isVoter(after.status, target))) return;
    const isProposal = (request: RequestId): boolean =>
      inputs.some((input) => input.kind === 'propose' && input.request === request);
    const hasRejected =
      effects.refused.some(({ request, reason }) => reason === 'not-leader' && isProposal(request)) ||
      outgoing.some(({ message }) => message.kind === 'forward-refused' && message.reason === 'not-leader');
    report(checkLeaderAcceptsCommands(node, hasRejected, target));
  }

  #checkNewConfiguration(
    { node, after, log, report }: Transition,
    { term, matchIndexes }: LeaderChecker,
    index: LogIndex,
    next: Configuration,
  ): void {
    const { commitIndex } = after.status;
    report(
      checkChangeAfterOwnCommit(node, { term, index, hasCommittedInTerm: log.termAt(commitIndex) === term }),
    );
    const previousIndex = this.#configIndexes.findLast((other) => other < index);
    report(checkOneChangeAtATime(node, { index, previousIndex, commitIndex }));
    const results = next.voters
      .filter((voter) => !isVoter(after.status, voter))
      .map((voter) => checkNewVoterCaughtUp(node, { voter, index, matchIndex: matchIndexes.get(voter) }));
    report(results.find((violation) => violation !== undefined));
  }
}

function checkTransfer(
  { node, after, log: { lastIndex }, report }: Transition,
  { matchIndexes }: LeaderChecker,
  target: NodeId,
): void {
  report(checkTransferToVoter(node, target, isVoter(after.status, target)));
  report(checkTransferTargetCaughtUp(node, { target, matchIndex: matchIndexes.get(target) ?? 0, lastIndex }));
}

/**
 * Checks that the leader tells each removed member about the removal. The leader may skip a member that is so
 * far behind that its next entries have been compacted.
 */
function checkRemovals(
  { node, before, after, outgoing, report }: Transition,
  { matchIndexes }: LeaderChecker,
  snapshotIndex: LogIndex,
): void {
  for (const peer of members(before.status)) {
    const isRemoved = peer !== node && !isMember(after.status, peer);
    if (!isRemoved || (matchIndexes.get(peer) ?? -1) < snapshotIndex) continue;
    const isNotified = outgoing.some(
      ({ to, message }) =>
        to === peer && message.kind === 'append' && message.commit > before.status.configIndex,
    );
    report(checkRemovedNodeNotified(node, { peer, index: after.status.configIndex, isNotified }));
  }
}
