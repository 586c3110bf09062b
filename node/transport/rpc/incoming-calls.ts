/** Tracks the RPC requests from one peer, and builds their responses. */
import type { LogIndex, Term } from '../../core/ids.ts';
import type { Append, AppendAck, Message } from '../../core/messages.ts';
import { readCommand, readConfiguration, readEntries } from './entries.ts';
import type { Fields } from './fields.ts';
import type { RpcResponse } from './lines.ts';
import { bytesOf, endOf, lastOf, maxRemembered, previousOf, readPosition } from './parts.ts';

/** A request that has no response yet. */
interface OpenRequest {
  readonly id: number;
  readonly message: Message;
}

/** The acknowledgement of an append whose entries the follower did not all accept. */
export interface PartialAck extends AppendAck {
  /** The index of the last entry of that append. */
  readonly offered: LogIndex;
}

type ResponseFields = Omit<RpcResponse, 're' | 'term'>;

export class IncomingCalls {
  /** The requests that have no response yet, in order of arrival. */
  #openRequests: OpenRequest[] = [];
  /**
   * Numbers the incoming requests. The core receives a request's number as `round` or `attempt`, and repeats
   * the number in its response. That identifies the request to which the response belongs.
   */
  #requestCount = 0;

  /** Decodes a request from the peer into core messages. */
  request(fields: Fields): readonly Message[] {
    const type = fields.text('type');
    const id = fields.number('id');
    const term = fields.count('term');
    this.#requestCount += 1;
    const attempt = this.#requestCount;
    const remember = (message: Message): Message => {
      this.#openRequests.push({ id, message });
      if (this.#openRequests.length > maxRemembered) this.#openRequests.shift();
      return message;
    };
    switch (type) {
      case 'RequestVote': {
        const pre = fields.has('preVote') && fields.flag('preVote');
        return [
          remember({
            kind: 'vote-request',
            term: pre ? term + 1 : term,
            pre,
            last: { index: fields.count('lastLogIndex'), term: fields.count('lastLogTerm') },
            committed: readPosition(fields, 'committed'),
            transfer: fields.has('transfer') && fields.flag('transfer'),
          }),
        ];
      }
      case 'AppendEntries': {
        const previous = { index: fields.count('prevLogIndex'), term: fields.count('prevLogTerm') };
        const entries = readEntries(fields, previous, term);
        const commit = fields.count('leaderCommit');
        const append: Append = { kind: 'append', term, previous, entries, commit };
        if (entries.length > 0) return [remember(append)];
        // An empty AppendEntries becomes two core messages. The append runs the consistency check, but the
        // core does not always respond to an empty append. The heartbeat guarantees a response.
        return [append, remember({ kind: 'heartbeat', term, round: attempt, commit, sent: previous })];
      }
      case 'InstallSnapshot':
        return [
          remember({
            kind: 'snapshot-chunk',
            term,
            base: { index: fields.count('lastIncludedIndex'), term: fields.count('lastIncludedTerm') },
            configuration: readConfiguration(fields.object('configuration')),
            offset: fields.count('offset'),
            data: bytesOf(fields.text('data')),
            isLast: fields.flag('done'),
          }),
        ];
      case 'TimeoutNow':
        return [{ kind: 'timeout-now', term }];
      case 'ReadIndex':
        return [remember({ kind: 'read-index', term, incarnation: 0, attempt })];
      case 'Forward': {
        const command = readCommand(fields.object('command'));
        return [{ kind: 'forward', term, ...readAttempt(fields), command }];
      }
      case 'ForwardRefused': {
        const reason = fields.text('reason') === 'out-of-space' ? 'out-of-space' : 'not-leader';
        return [{ kind: 'forward-refused', term, ...readAttempt(fields), reason }];
      }
      default:
        // Ignore RPC types that other implementations have added.
        return [];
    }
  }

  /**
   * Converts an outgoing core message to RPC responses, one for each pending request that it completes. It
   * can complete any number of requests, including none.
   */
  responses(message: Message | PartialAck): readonly RpcResponse[] {
    const { term } = message;
    switch (message.kind) {
      case 'vote': {
        const { pre, granted, committed, voterTerm } = message;
        const response = { voteGranted: granted, committed };
        // The core ignores the requests of a removed node, and real vote requests while it has a live leader. So
        // a response also completes the repetitions of its pre-vote request, or the earlier real requests.
        // Otherwise every later response would go to an old request.
        if (pre) {
          const first = this.#openRequests.find((open) => isVoteRequest(open.message, true))?.message;
          return this.#settle(
            voterTerm,
            (open) => isVoteRequest(open, true) && JSON.stringify(open) === JSON.stringify(first) && response,
          );
        }
        return this.#settle(voterTerm, (open) => {
          if (!isVoteRequest(open, false) || open.term > term) return false;
          return open.term === term ? response : { ...response, voteGranted: false };
        });
      }
      case 'append-ack':
        return this.#settle(term, (open) => {
          if (open.term !== term) return false;
          if (open.kind === 'append') {
            const respondsUpTo =
              'offered' in message ? Math.max(message.offered, message.matched) : message.matched;
            return lastOf(open) <= respondsUpTo && success(message.matched, lastOf(open));
          }
          return open.kind === 'snapshot-chunk' && open.base.index <= message.matched && {};
        });
      case 'append-reject':
        return this.#settleFirst(term, (open) => {
          const isMeant =
            (open.kind === 'append' || open.kind === 'heartbeat') &&
            open.term === term &&
            previousOf(open).index === message.rejected;
          return isMeant && { success: false, hint: message.hint };
        });
      case 'heartbeat-ack':
        return this.#settle(term, (open) => {
          if (open.kind !== 'heartbeat' || open.round !== message.round) return false;
          // `matched` counts only durable entries, so it can be lower than the request's `prevLogIndex`.
          return message.missing ? { success: false } : success(message.matched, open.sent.index);
        });
      case 'snapshot-ack':
        return this.#settleFirst(term, (open) => {
          if (open.kind !== 'snapshot-chunk' || open.base.index !== message.index) return false;
          if (endOf(open) !== message.stored) return { nextOffset: message.stored };
          // The last chunk gets its response later, when the core has installed the snapshot and sends an
          // `append-ack`.
          return !open.isLast && {};
        });
      case 'stale':
        return this.#settle(term, (open) => {
          if (open.term >= term) return false;
          if (open.kind === 'append' || open.kind === 'heartbeat') return { success: false };
          return open.kind === 'snapshot-chunk' && {};
        });
      case 'read-index-answer':
      case 'read-index-refused':
        return this.#settle(term, (open) => {
          if (open.kind !== 'read-index' || open.attempt !== message.attempt) return false;
          return { index: message.kind === 'read-index-answer' ? message.index : null };
        });
      default:
        return [];
    }
  }

  /** Discards the pending requests, because their connection was closed or replaced. */
  ended(): void {
    this.#openRequests = [];
  }

  #settleFirst(term: Term, responseTo: (open: Message) => ResponseFields | false): readonly RpcResponse[] {
    let isFirst = true;
    return this.#settle(term, (open) => {
      const response = isFirst && responseTo(open);
      if (response !== false) isFirst = false;
      return response;
    });
  }

  /** Returns the responses that `responseTo` produces, and removes their requests from the pending list. */
  #settle(term: Term, responseTo: (open: Message) => ResponseFields | false): readonly RpcResponse[] {
    const responses: RpcResponse[] = [];
    this.#openRequests = this.#openRequests.filter(({ id, message }) => {
      const response = responseTo(message);
      if (response !== false) responses.push({ re: id, term, ...response });
      return response === false;
    });
    return responses;
  }
}

/** Builds a success response. It includes `matchIndex` only if that differs from the request's last index. */
function success(matched: LogIndex, last: LogIndex): ResponseFields {
  return { success: true, ...(matched !== last && { matchIndex: matched }) };
}

function isVoteRequest(message: Message, pre: boolean): boolean {
  return message.kind === 'vote-request' && message.pre === pre;
}

function readAttempt(fields: Fields): { readonly incarnation: number; readonly attempt: number } {
  return { incarnation: fields.count('incarnation'), attempt: fields.count('attempt') };
}
