/** Short descriptions of messages and log entries, for diagrams. */
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { decodeCommand } from '@raft-lab/node/registers/command.ts';
import type { MessageCategory } from '../explain/diagram/moment.ts';

export interface MessageLabel {
  readonly topic: MessageCategory;
  readonly says: string;
}

export function describeMessage(message: Message): MessageLabel {
  switch (message.kind) {
    case 'vote-request':
      return {
        topic: 'election',
        says: `${message.pre ? 'pre-vote' : 'vote'} request for term ${message.term}; last log entry ${message.last.index} of term ${message.last.term}`,
      };
    case 'vote':
      return message.granted
        ? { topic: 'election', says: message.pre ? 'pre-vote granted' : 'vote granted' }
        : { topic: 'refusal', says: `vote rejected; current term ${message.term}` };
    case 'timeout-now':
      return { topic: 'election', says: 'leadership transfer: start an election now' };
    case 'append': {
      const [first] = message.entries;
      const { previous, commit } = message;
      return first === undefined
        ? { topic: 'heartbeat', says: `committed up to ${commit}` }
        : {
            topic: 'entries',
            says: `${describeEntries(message.entries)}, after entry ${previous.index} of term ${previous.term}`,
          };
    }
    case 'append-ack':
      return { topic: 'answer', says: `log matches up to entry ${message.matched}` };
    case 'append-reject':
      return { topic: 'refusal', says: `append rejected: no match for previous entry ${message.rejected}` };
    case 'heartbeat':
      return {
        topic: 'heartbeat',
        says: `heartbeat in term ${message.term}; committed up to ${message.commit}`,
      };
    case 'heartbeat-ack':
      return { topic: 'heartbeat', says: `heartbeat acknowledged in term ${message.term}` };
    case 'snapshot-chunk':
      return { topic: 'snapshot', says: `snapshot up to entry ${message.base.index}` };
    case 'snapshot-ack':
      return { topic: 'answer', says: 'snapshot chunk received' };
    case 'stale':
      return { topic: 'refusal', says: `stale term; current term ${message.term}` };
    case 'forward':
      return { topic: 'entries', says: 'write forwarded to the leader' };
    case 'forward-refused':
      return { topic: 'refusal', says: 'forwarded write rejected' };
    case 'read-index':
      return { topic: 'answer', says: 'read index request' };
    case 'read-index-answer':
      return { topic: 'answer', says: `read index is ${message.index}` };
    case 'read-index-refused':
      return { topic: 'refusal', says: 'read index request rejected' };
  }
}

function describeEntries(entries: readonly Entry[]): string {
  const [first] = entries;
  const last = entries.at(-1);
  return first === last
    ? `entry ${first?.index} (${first === undefined ? '' : describeEntry(first)})`
    : `entries ${first?.index} to ${last?.index}`;
}

export function describeEntry({ payload }: Entry): string {
  switch (payload.kind) {
    case 'no-op':
      return 'no-op';
    case 'configuration': {
      const { voters, outgoing } = payload.configuration;
      const old = outgoing.length === 0 ? '' : ` and ${outgoing.join(' ')}`;
      return `voters ${voters.join(' ')}${old}`;
    }
    case 'command': {
      const { operation } = decodeCommand(payload.command);
      return operation.kind === 'write'
        ? `${operation.key} ← ${operation.value}`
        : `${operation.key}: ${operation.from ?? 'nothing'} → ${operation.to}`;
    }
  }
}
