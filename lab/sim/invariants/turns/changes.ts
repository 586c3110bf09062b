/** How a leader changes the configuration, and hands over (Raft §6; thesis §3.10, §4). */
import { isMember, isVoter, members, type Configuration } from '@raft-lab/node/core/configuration.ts';
import type { LogIndex, NodeId } from '@raft-lab/node/core/ids.ts';
import { judgeEarlyChange, judgeSecondChange } from '../../../check/invariants/judge-changes.ts';
import type { Leadership } from './leadership.ts';
import { leadsOn, reconfigures, type Turn } from './turn.ts';

/** A peer that lacks no more entries than these has caught up: under load some are always on their way. */
const caughtUpWithin = 256;

export class ChangeJudge {
  /** The indices of the configurations in the log, in order. */
  #places: LogIndex[];
  /** The voter that was last asked to take over; null for the one with the longest log. */
  #heir: NodeId | null | undefined;

  /** @param places the indices of the configurations in the log when it begins */
  constructor(places: readonly LogIndex[]) {
    this.#places = [...places];
  }

  /** Follows the configurations in the log, under any leader, and the requests to hand over. */
  follow({ before, after, inputs, effects: { append } }: Turn): void {
    for (const input of inputs)
      if (input.kind === 'transfer' && (input.to === null || isVoter(before.status, input.to)))
        this.#heir = input.to;
    if (before.status.role !== 'leader' || after.status.role !== 'leader') this.#heir = undefined;
    if (append === null) return;
    const { truncateFrom, entries } = append;
    if (truncateFrom !== null) this.#places = this.#places.filter((index) => index < truncateFrom);
    for (const { index, payload } of entries) if (payload.kind === 'configuration') this.#places.push(index);
  }

  /** @param snapshotIndex the end of the node's latest snapshot: the log has all later entries */
  judge(turn: Turn, leadership: Leadership, snapshotIndex: LogIndex): void {
    for (const { index, payload } of turn.effects.append?.entries ?? []) {
      if (payload.kind === 'configuration') this.#proposes(turn, leadership, index, payload.configuration);
    }
    const { node, after, made, report } = turn;
    const { voters, outgoing } = after.status;
    if (outgoing.length === 0 && !voters.includes(node)) {
      report({
        rule: 'removed-leader-leaves',
        says: `leads on although the configuration at ${after.status.configIndex} has it as a voter no more`,
      });
    }
    for (const { to, message } of made)
      if (message.kind === 'timeout-now') this.#handsOver(turn, leadership, to);
    if (leadsOn(turn)) {
      this.#serves(turn);
      tellsOfRemoval(turn, leadership, snapshotIndex);
    }
  }

  /** A leader takes commands, unless it hands over to a node that can lead. */
  #serves({ after, inputs, effects, made, report }: Turn): void {
    const heir = this.#heir;
    const handsOver = heir === null || (heir !== undefined && isVoter(after.status, heir));
    if (handsOver) return;
    const proposed = inputs.flatMap((input) => (input.kind === 'propose' ? [input.request] : []));
    const refuses =
      effects.refused.some(({ request, reason }) => reason === 'not-leader' && proposed.includes(request)) ||
      made.some(({ message }) => message.kind === 'forward-refused' && message.reason === 'not-leader');
    if (!refuses) return;
    report({
      rule: 'leader-serves',
      says: `leads and refuses a command, although it hands over to ${heir === undefined ? 'nobody' : `${heir}, which is no voter`}`,
    });
  }

  /** A leader appends a configuration. */
  #proposes(
    { after, log, report }: Turn,
    { term, acked }: Leadership,
    index: LogIndex,
    next: Configuration,
  ): void {
    const { commitIndex } = after.status;
    report(judgeEarlyChange(term, index, log.termAt(commitIndex) === term));
    const before = this.#places.findLast((place) => place < index);
    report(judgeSecondChange(index, before, commitIndex));
    const laggard = next.voters.find(
      (voter) =>
        !isVoter(after.status, voter) && (acked.get(voter) ?? -Infinity) + caughtUpWithin < index - 1,
    );
    if (laggard === undefined) return;
    report({
      rule: 'promotes-caught-up',
      says: `makes ${laggard} a voter at ${index}, which has acknowledged ${acked.get(laggard) ?? 'nothing'} in this term`,
    });
  }

  #handsOver({ after, log: { lastIndex }, report }: Turn, { acked }: Leadership, to: NodeId): void {
    if (!isVoter(after.status, to)) {
      report({ rule: 'transfer-to-voter', says: `hands leadership over to ${to}, which is no voter` });
    }
    const held = acked.get(to) ?? 0;
    if (held === lastIndex) return;
    report({
      rule: 'transfer-to-whole-log',
      says: `hands leadership over to ${to}, which has acknowledged ${held} of ${lastIndex} entries`,
    });
  }
}

/** A leader tells a removed member once of its removal, while the log has the entries for that. */
function tellsOfRemoval(turn: Turn, { acked }: Leadership, snapshotIndex: LogIndex): void {
  if (!reconfigures(turn)) return;
  const { node, before, after, made, report } = turn;
  for (const peer of members(before.status)) {
    const isGone = peer !== node && !isMember(after.status, peer);
    if (!isGone || (acked.get(peer) ?? -1) < snapshotIndex) continue;
    const isTold = made.some(
      ({ to, message }) =>
        to === peer && message.kind === 'append' && message.commit > before.status.configIndex,
    );
    if (isTold) continue;
    report({
      rule: 'farewell-said',
      says: `puts the configuration at ${after.status.configIndex} in force, which removes ${peer}, and does not tell it`,
    });
  }
}
