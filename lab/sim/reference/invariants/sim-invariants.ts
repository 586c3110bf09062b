/**
 * Adapts the cluster-wide invariant checker to the reference node's entry and message types. Also counts
 * elections and configuration changes for the coverage counters.
 */
import { isJoint, isVoter, votersOnly, type Configuration } from '@raft-lab/node/core/configuration.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Outgoing } from '@raft-lab/node/core/messages.ts';
import {
  ClusterChecker,
  type DiskView,
  type ReportViolation,
} from '../../../check/invariants/full-view/cluster-checker.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { Counts } from '../../world/counters.ts';

export class SimInvariants extends ClusterChecker<Entry, Configuration> {
  constructor(
    counts: Counts,
    initialVoters: readonly NodeId[],
    diskOf: (node: NodeId) => DiskView<Entry>,
    report: ReportViolation,
  ) {
    super({
      initialConfig: votersOnly(initialVoters),
      diskOf,
      hasSameContent,
      configIn: ({ payload }) => (payload.kind === 'configuration' ? payload.configuration : undefined),
      report,
      onElection: () => {
        counts.elections += 1;
      },
      onConfigCommitted: (previous, { config, term }) => {
        const leader = this.leaderOf(term);
        counts.configurationsEntered += 1;
        if (isJoint(config)) counts.jointEntered += 1;
        else if (isJoint(previous.config) && this.leaderOf(previous.term) !== leader)
          counts.jointLeftUnderAnotherLeader += 1;
        if (leader !== undefined && !isVoter(config, leader)) counts.leadersRemoved += 1;
      },
    });
  }

  /** Checks that a vote or an acknowledged entry is already on the sender's disk when the message is sent. */
  onSend(node: NodeId, { to, message }: Outgoing): void {
    if (message.kind === 'vote' && message.granted && !message.pre) this.onVoteSent(node, message.term, to);
    else if (message.kind === 'vote-request' && !message.pre) this.onVoteSent(node, message.term, node);
    else if (message.kind === 'append-ack' || message.kind === 'heartbeat-ack')
      this.onAcknowledgementSent(node, message.term, message.matched);
  }
}

/**
 * Returns whether two entries have equal payloads. They are compared field by field, because a payload that
 * was read from disk is a copy, and its fields may be in a different order.
 */
function hasSameContent({ payload: a }: Entry, { payload: b }: Entry): boolean {
  if (a === b) return true;
  if (a.kind === 'command' && b.kind === 'command') return hasSameBytes(a.command, b.command);
  if (a.kind !== 'configuration' || b.kind !== 'configuration') return a.kind === b.kind;
  const fields = Object.keys(a.configuration) as (keyof Configuration)[];
  return fields.every((field) => String(a.configuration[field]) === String(b.configuration[field]));
}

function hasSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  for (let at = 0; at < a.length; at += 1) if (a[at] !== b[at]) return false;
  return a.length === b.length;
}
