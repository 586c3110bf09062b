/** A follower's side of replication, and of snapshots, as it shows in its turns (Raft §5.1, §5.3, §7). */
import { isMember } from '@raft-lab/node/core/configuration.ts';
import type { LogIndex } from '@raft-lab/node/core/ids.ts';
import type { Append } from '@raft-lab/node/core/messages.ts';
import { tellsCommitted, termOf, type Arrival, type Turn } from './turn.ts';

export class FollowerJudge {
  /** Up to here the log was seen to be that of this term's leader. */
  #verified: LogIndex;

  /** @param commit the commit index when the node begins */
  constructor(commit: LogIndex) {
    this.#verified = commit;
  }

  judge(turn: Turn): void {
    const { before, after, arrival, effects } = turn;
    if (effects.install !== null) installs(turn);
    if (arrival !== null) {
      const term = termOf(arrival.message);
      if (term !== undefined && term < before.term) ignoresEarlierTerms(turn, arrival);
      else this.#follows(turn, arrival);
    }
    if (after.term !== before.term)
      this.#verified = Math.max(after.status.commitIndex, this.#provenBy(arrival, after.term));
  }

  #follows(turn: Turn, arrival: Arrival): void {
    const { message } = arrival;
    if (message.kind === 'append' && !agrees(turn, arrival, message)) {
      refuses(turn, arrival, message);
      return;
    }
    const { before, after, report } = turn;
    const commit = before.status.commitIndex;
    // In a new term only committed entries are verified, and those that this message proves.
    const verified = after.term === before.term ? this.#verified : commit;
    this.#verified = Math.max(verified, commit, this.#provenBy(arrival, after.term));
    const learns =
      message.kind === 'append' || message.kind === 'heartbeat' || message.kind === 'read-index-answer';
    // The entries that a leader of another term has committed may differ from those in this log.
    const verifiedIndex = termOf(message) === after.term ? this.#verified : commit;
    if (!learns || after.status.commitIndex <= verifiedIndex) return;
    report({
      rule: 'follower-commit',
      says: `commits up to ${after.status.commitIndex} by what ${arrival.from} says, although its log is known to be the leader's only up to ${verifiedIndex}`,
    });
  }

  /** The last entry up to which a message proves the log of a node in `term` equal to its leader's. */
  #provenBy(arrival: Arrival | null, term: number): LogIndex {
    if (arrival === null || termOf(arrival.message) !== term) return 0;
    const { message, held } = arrival;
    if (message.kind === 'append') return message.previous.index + message.entries.length;
    return message.kind === 'snapshot-chunk' && held === message.base.term ? message.base.index : 0;
  }
}

/** Whether the log agrees with the leader's before the new entries, as committed entries always do. */
function agrees({ before }: Turn, { held }: Arrival, { previous }: Append): boolean {
  return previous.index < before.status.commitIndex || held === previous.term;
}

function refuses({ made, effects, report }: Turn, { from }: Arrival, { previous }: Append): void {
  const refused = made.some(({ to, message }) => to === from && message.kind === 'append-reject');
  if (refused && (effects.append?.entries.length ?? 0) === 0) return;
  report({
    rule: 'agrees-before-appending',
    says: `does not refuse what ${from} sends to follow on the entry ${previous.index} of term ${previous.term}, which it does not have`,
  });
}

function ignoresEarlierTerms({ before, after, effects, report }: Turn, { from, message }: Arrival): void {
  const elected = before.status.role !== 'leader' && after.status.role === 'leader';
  const commits = !tellsCommitted(message) && after.status.commitIndex !== before.status.commitIndex;
  const appends = (effects.append?.entries.length ?? 0) > 0;
  if (!elected && !commits && !appends) return;
  report({
    rule: 'earlier-terms-ignored',
    says: `${elected ? 'leads' : commits ? 'commits' : 'appends entries'} in term ${before.term} by a message of an earlier one, a ${message.kind} of ${from}`,
  });
}

/** A node installs a snapshot only if that is ahead of its log, and has the node in its configuration. */
function installs({ node, before, arrival, effects, report }: Turn): void {
  if (effects.install === null) return;
  const { base, configuration } = effects.install;
  if (base.index <= before.status.commitIndex || arrival?.held === base.term) {
    report({
      rule: 'installs-news',
      says: `installs a snapshot of what it has: its log has the entry ${base.index} of term ${base.term}, and is committed up to ${before.status.commitIndex}`,
    });
  }
  if (isMember(configuration, node)) return;
  report({
    rule: 'installs-own',
    says: `installs a snapshot at ${base.index} whose configuration does not have it`,
  });
}
