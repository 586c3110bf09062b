/** Selects the arrows of a lab's diagram, and describes them with the field names of `docs/reference/rpc.md`. */
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { isClientEvent } from '../../../../formats/history/operations.ts';
import type { Transmission } from '../../../../explain/diagram/moment.ts';
import { describeEntry, describeMessage } from '../../../../sim/describe-message.ts';
import type { Experiment } from '../experiment.ts';
import type { LabRun } from './lab-runs.ts';

export const clientLane = 'client';

/** Returns the messages and client requests since `fromNs`, numbered in the order of sending. */
export function arrowsOf(experiment: Experiment, run: LabRun, fromNs: number): Transmission[] {
  const { moments, nowNs } = experiment;
  const delivered = moments.between(fromNs, nowNs).transmissions.flatMap((transmission) => {
    const { from, to, delivery } = transmission;
    const message = moments.messageOf(transmission);
    const hasLanes = [from, to].every((node) => run.nodes.includes(node));
    return delivery === 'arrived' && hasLanes && message !== undefined ? [{ ...transmission, message }] : [];
  });
  const rejected = delivered.flatMap(({ message }) =>
    message.kind === 'append-reject' ? [message.rejected] : [],
  );
  const messages = delivered
    .filter(({ message }) => isShown(message, run, rejected))
    .map((transmission) => ({ ...transmission, says: describeRpc(transmission.message) }));
  // Of a repeated message, only the last copy is shown.
  const distinct = new Map(messages.map((each) => [`${each.from} ${each.to} ${each.says}`, each]));
  return [...clientArrows(experiment), ...distinct.values()]
    .filter(({ sentNs }) => sentNs >= fromNs)
    .toSorted((a, b) => a.sentNs - b.sentNs)
    .map((arrow, at) => ({ ...arrow, number: at + 1 }));
}

/** @param rejected the `prevLogIndex` of each rejected append */
function isShown(message: Message, run: LabRun, rejected: readonly number[]): boolean {
  if (message.kind === 'append')
    return message.entries.length > 0 || rejected.includes(message.previous.index);
  if (message.kind === 'heartbeat' || message.kind === 'heartbeat-ack') return run.showsHeartbeats === true;
  // A second response follows when the snapshot is on disk.
  return message.kind !== 'snapshot-ack';
}

/** The history has only the client's times, so these arrows are vertical. */
function clientArrows({ history }: Experiment): Transmission[] {
  return history.filter(isClientEvent).map((event, id) => {
    const { type, f, key, node, time } = event;
    const value = 'value' in event && typeof event.value === 'string' ? event.value : '';
    const request = f === 'read' ? `read ${key}` : `${f} ${key} ← ${value}`;
    const arrow =
      type === 'invoke'
        ? { from: clientLane, to: node, says: request }
        : { from: node, to: clientLane, says: f === 'read' ? `${type}: ${key} = ${value}` : type };
    return { id, ...arrow, topic: 'snapshot', sentNs: time, endNs: time, delivery: 'arrived' };
  });
}

function describeRpc(message: Message): string {
  switch (message.kind) {
    case 'vote-request':
      return `RequestVote: term ${message.term}`;
    case 'vote':
      return `voteGranted: ${message.granted}`;
    case 'heartbeat':
      return `AppendEntries: term ${message.term}, no entries`;
    case 'append': {
      const { previous, entries } = message;
      return `AppendEntries: prevLogIndex ${previous.index}, prevLogTerm ${previous.term}, entries [${entries.map(describeLogged).join(', ')}]`;
    }
    case 'heartbeat-ack':
      return `success: ${!message.missing}`;
    case 'append-ack':
      return `success: the logs match up to index ${message.matched}`;
    case 'append-reject':
      return `rejected: no matching entry at index ${message.rejected}`;
    case 'snapshot-chunk':
      return `InstallSnapshot: lastIncludedIndex ${message.base.index}, lastIncludedTerm ${message.base.term}`;
    default:
      return describeMessage(message).says;
  }
}

function describeLogged(entry: Entry): string {
  const learners = entry.payload.kind === 'configuration' ? entry.payload.configuration.learners : [];
  return `${entry.index}: ${learners.length === 0 ? describeEntry(entry) : `learner ${learners.join(' ')}`}`;
}
