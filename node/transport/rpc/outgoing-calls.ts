/** This node's requests to one peer, and the meaning of the answers. */
import type { LogIndex, NodeId } from '../../core/ids.ts';
import type { Message } from '../../core/messages.ts';
import { decodeCommand } from '../../registers/command.ts';
import { writeConfiguration, writeEntry } from './entries.ts';
import type { Fields } from './fields.ts';
import type { RequestHead, RpcRequest } from './lines.ts';
import { endOf, lastOf, maxRemembered, previousOf, readPosition, textOf } from './parts.ts';

export class OutgoingCalls {
  readonly #self: NodeId;
  /** The requests that the peer may still answer, by their ids. */
  readonly #openRequests = new Map<number, Message>();
  #lastId = 0;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /** The request that a message of the core is; null if it is an answer. */
  request(message: Message): RpcRequest | null {
    switch (message.kind) {
      case 'vote-request': {
        const { term, pre, last, committed, transfer } = message;
        return {
          type: 'RequestVote',
          ...this.#ask(message, pre ? term - 1 : term),
          lastLogIndex: last.index,
          lastLogTerm: last.term,
          ...(pre && { preVote: true }),
          ...(transfer && { transfer: true }),
          committed,
        };
      }
      case 'append':
      case 'heartbeat': {
        const { index, term } = previousOf(message);
        return {
          type: 'AppendEntries',
          ...this.#ask(message),
          prevLogIndex: index,
          prevLogTerm: term,
          entries: message.kind === 'append' ? message.entries.map(writeEntry) : [],
          leaderCommit: message.commit,
        };
      }
      case 'snapshot-chunk': {
        const { base, configuration, offset, data, isLast } = message;
        return {
          type: 'InstallSnapshot',
          ...this.#ask(message),
          lastIncludedIndex: base.index,
          lastIncludedTerm: base.term,
          configuration: { index: configuration.index, ...writeConfiguration(configuration) },
          offset,
          data: textOf(data),
          done: isLast,
        };
      }
      case 'timeout-now':
        return { type: 'TimeoutNow', ...this.#ask(message) };
      case 'read-index':
        return { type: 'ReadIndex', ...this.#ask(message) };
      case 'forward': {
        const { incarnation, attempt, command } = message;
        const head = this.#ask(message);
        return { type: 'Forward', ...head, incarnation, attempt, command: decodeCommand(command) };
      }
      case 'forward-refused': {
        const { incarnation, attempt, reason } = message;
        return { type: 'ForwardRefused', ...this.#ask(message), incarnation, attempt, reason };
      }
      default:
        return null;
    }
  }

  /** Turns an answer of the peer into messages for the core. */
  answer(fields: Fields): readonly Message[] {
    const id = fields.number('re');
    const term = fields.count('term');
    const request = this.#openRequests.get(id);
    // The answer came twice, or too late.
    if (request === undefined) return [];
    this.#openRequests.delete(id);
    const isPreVote = request.kind === 'vote-request' && request.pre;
    // A later term in an answer means that the term of the request is over; nothing else in it counts.
    if (term > (isPreVote ? request.term - 1 : request.term)) return [{ kind: 'stale', term }];
    switch (request.kind) {
      case 'vote-request': {
        const { pre } = request;
        const granted = fields.flag('voteGranted');
        const committed = readPosition(fields, 'committed');
        // The voter may name the term in which it was asked.
        const votedIn = granted ? request.term : term;
        return [{ kind: 'vote', term: votedIn, voterTerm: term, pre, granted, committed }];
      }
      case 'append': {
        if (fields.flag('success')) {
          return [{ kind: 'append-ack', term, matched: readMatched(fields, lastOf(request)) }];
        }
        const { index, term: lastTerm } = request.previous;
        // A refusal without a hint leads back by one entry, as in the paper.
        const hint = fields.has('hint')
          ? readPosition(fields, 'hint')
          : { index: Math.max(0, index - 1), term: lastTerm };
        return [{ kind: 'append-reject', term, rejected: index, hint }];
      }
      case 'heartbeat': {
        const { round, sent } = request;
        // An entry that was compacted since it was sent has no term any more, and the heartbeat could not name it:
        // then the answer says nothing of the log.
        const missing = !fields.flag('success') || (sent.index > 0 && sent.term === 0);
        const matched = missing ? 0 : readMatched(fields, previousOf(request).index);
        return [{ kind: 'heartbeat-ack', term, round, matched, missing }];
      }
      case 'snapshot-chunk': {
        const { index } = request.base;
        if (request.isLast && !fields.has('nextOffset'))
          return [{ kind: 'append-ack', term, matched: index }];
        const stored = fields.has('nextOffset') ? fields.count('nextOffset') : endOf(request);
        return [{ kind: 'snapshot-ack', term, index, stored }];
      }
      case 'read-index': {
        const { incarnation, attempt } = request;
        return fields.has('index')
          ? [{ kind: 'read-index-answer', term, incarnation, attempt, index: fields.count('index') }]
          : [{ kind: 'read-index-refused', term, incarnation, attempt }];
      }
      default:
        return [];
    }
  }

  /** The connection has ended: requests on it will not be answered. */
  ended(): void {
    this.#openRequests.clear();
  }

  #ask(message: Message, term = message.term): RequestHead {
    this.#lastId += 1;
    this.#openRequests.set(this.#lastId, message);
    const [oldest = 0] = this.#openRequests.keys();
    if (this.#openRequests.size > maxRemembered) this.#openRequests.delete(oldest);
    return { id: this.#lastId, from: this.#self, term };
  }
}

/** How far the logs agree, says the peer: never further than the request went that it answers. */
function readMatched(fields: Fields, last: LogIndex): LogIndex {
  return fields.has('matchIndex') ? Math.min(fields.count('matchIndex'), last) : last;
}
