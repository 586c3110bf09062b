/** Tracks this node's RPC requests to one peer, and interprets their responses. */
import type { LogIndex, NodeId } from '../../core/ids.ts';
import type { Message } from '../../core/messages.ts';
import { decodeCommand } from '../../registers/command.ts';
import { writeConfiguration, writeEntry } from './entries.ts';
import type { Fields } from './fields.ts';
import type { RequestHead, RpcRequest } from './lines.ts';
import { endOf, lastOf, maxRemembered, previousOf, readPosition, textOf } from './parts.ts';

export class OutgoingCalls {
  readonly #self: NodeId;
  /** The requests that have no response yet, by ID. */
  readonly #openRequests = new Map<number, Message>();
  #lastId = 0;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /** Encodes a core message as a request. Returns null if the message is a response. */
  request(message: Message): RpcRequest | null {
    switch (message.kind) {
      case 'vote-request': {
        const { term, pre, last, committed, transfer } = message;
        return {
          type: 'RequestVote',
          ...this.#register(message, pre ? term - 1 : term),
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
          ...this.#register(message),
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
          ...this.#register(message),
          lastIncludedIndex: base.index,
          lastIncludedTerm: base.term,
          configuration: { index: configuration.index, ...writeConfiguration(configuration) },
          offset,
          data: textOf(data),
          done: isLast,
        };
      }
      case 'timeout-now':
        return { type: 'TimeoutNow', ...this.#register(message) };
      case 'read-index':
        return { type: 'ReadIndex', ...this.#register(message) };
      case 'forward': {
        const { incarnation, attempt, command } = message;
        const head = this.#register(message);
        return { type: 'Forward', ...head, incarnation, attempt, command: decodeCommand(command) };
      }
      case 'forward-refused': {
        const { incarnation, attempt, reason } = message;
        return { type: 'ForwardRefused', ...this.#register(message), incarnation, attempt, reason };
      }
      default:
        return null;
    }
  }

  /** Decodes a response from the peer into core messages. */
  response(fields: Fields): readonly Message[] {
    const id = fields.number('re');
    const term = fields.count('term');
    const request = this.#openRequests.get(id);
    // Ignore a duplicate or late response.
    if (request === undefined) return [];
    this.#openRequests.delete(id);
    const isPreVote = request.kind === 'vote-request' && request.pre;
    // The peer is in a higher term, so the request was stale. Report only that term, and ignore the rest of
    // the response.
    if (term > (isPreVote ? request.term - 1 : request.term)) return [{ kind: 'stale', term }];
    switch (request.kind) {
      case 'vote-request': {
        const { pre } = request;
        const granted = fields.flag('voteGranted');
        const committed = readPosition(fields, 'committed');
        // A granted vote counts for the term in the request. The term in the response can be lower, because
        // some voters respond with the term that they had before the request arrived.
        const votedIn = granted ? request.term : term;
        return [{ kind: 'vote', term: votedIn, voterTerm: term, pre, granted, committed }];
      }
      case 'append': {
        if (fields.flag('success')) {
          return [{ kind: 'append-ack', term, matched: readMatched(fields, lastOf(request)) }];
        }
        const { index, term: lastTerm } = request.previous;
        // Without a hint, back up by one entry, as in the paper.
        const hint = fields.has('hint')
          ? readPosition(fields, 'hint')
          : { index: Math.max(0, index - 1), term: lastTerm };
        return [{ kind: 'append-reject', term, rejected: index, hint }];
      }
      case 'heartbeat': {
        const { round, sent } = request;
        // A heartbeat's `prevLogIndex` is normally the index of the last entry sent. If the leader has
        // compacted that entry, it is 0 instead. Every log matches at index 0, so a successful response then
        // proves nothing.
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

  /** Discards the pending requests, because their connection was closed. */
  ended(): void {
    this.#openRequests.clear();
  }

  #register(message: Message, term = message.term): RequestHead {
    this.#lastId += 1;
    this.#openRequests.set(this.#lastId, message);
    const [oldest = 0] = this.#openRequests.keys();
    if (this.#openRequests.size > maxRemembered) this.#openRequests.delete(oldest);
    return { id: this.#lastId, from: this.#self, term };
  }
}

/** Returns the match index of a successful response, capped at the last index of its request. */
function readMatched(fields: Fields, last: LogIndex): LogIndex {
  return fields.has('matchIndex') ? Math.min(fields.count('matchIndex'), last) : last;
}
