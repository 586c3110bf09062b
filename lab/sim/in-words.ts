/** Messages and entries in a few words, for drawings. */
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { decodeCommand } from '@raft-lab/node/registers/command.ts';
import type { Topic } from '../results/diagram/moment.ts';

export interface InWords {
  readonly topic: Topic;
  readonly says: string;
}

export function messageInWords(message: Message): InWords {
  switch (message.kind) {
    case 'vote-request':
      return {
        topic: 'election',
        says: `${message.pre ? 'would you vote for me' : 'vote for me'} in term ${message.term}; my log ends with entry ${message.last.index} of term ${message.last.term}`,
      };
    case 'vote':
      return message.granted
        ? { topic: 'election', says: message.pre ? 'I would vote for you' : 'you have my vote' }
        : { topic: 'refusal', says: `no vote; I am in term ${message.term}` };
    case 'timeout-now':
      return { topic: 'election', says: 'lead in my stead' };
    case 'append': {
      const [first] = message.entries;
      const { previous, commit } = message;
      return first === undefined
        ? { topic: 'heartbeat', says: `committed up to ${commit}` }
        : {
            topic: 'entries',
            says: `${entriesInWords(message.entries)}, after entry ${previous.index} of term ${previous.term}`,
          };
    }
    case 'append-ack':
      return { topic: 'answer', says: `I have your log up to entry ${message.matched}` };
    case 'append-reject':
      return { topic: 'refusal', says: `I do not have the entry before those: entry ${message.rejected}` };
    case 'heartbeat':
      return {
        topic: 'heartbeat',
        says: `I lead in term ${message.term}; committed up to ${message.commit}`,
      };
    case 'heartbeat-ack':
      return { topic: 'heartbeat', says: `you lead in term ${message.term}` };
    case 'snapshot-chunk':
      return { topic: 'snapshot', says: `a snapshot of everything up to entry ${message.base.index}` };
    case 'snapshot-ack':
      return { topic: 'answer', says: 'I have that part of the snapshot' };
    case 'stale':
      return { topic: 'refusal', says: `your term is over; I am in term ${message.term}` };
    case 'forward':
      return { topic: 'entries', says: 'a write for you, the leader' };
    case 'forward-refused':
      return { topic: 'refusal', says: 'I do not take that write' };
    case 'read-index':
      return { topic: 'answer', says: 'up to where must a read have seen?' };
    case 'read-index-answer':
      return { topic: 'answer', says: `a read must have seen entry ${message.index}` };
    case 'read-index-refused':
      return { topic: 'refusal', says: 'I cannot say what a read must have seen' };
  }
}

function entriesInWords(entries: readonly Entry[]): string {
  const [first] = entries;
  const last = entries.at(-1);
  return first === last
    ? `entry ${first?.index} (${first === undefined ? '' : entryInWords(first)})`
    : `entries ${first?.index} to ${last?.index}`;
}

export function entryInWords({ payload }: Entry): string {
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
