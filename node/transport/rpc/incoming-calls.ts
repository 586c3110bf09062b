/** The requests of one peer, and the answers to them. */
import type { LogIndex, Term } from '../../core/ids.ts';
import type { Append, Message } from '../../core/messages.ts';
import { readCommand, readConfiguration, readEntries } from './entries.ts';
import type { Fields } from './fields.ts';
import type { RpcAnswer } from './lines.ts';
import { bytesOf, endOf, lastOf, maxRemembered, previousOf, readPosition } from './parts.ts';

/** A request that this node may still answer. */
interface OpenRequest {
  readonly id: number;
  readonly message: Message;
}

type Answer = Omit<RpcAnswer, 're' | 'term'>;

export class IncomingCalls {
  /** In the order in which they came. */
  #openRequests: OpenRequest[] = [];
  /** Counts requests. In the core's messages it stands for a request whose answer must be its own. */
  #requestCount = 0;

  /** Turns a request of the peer into messages for the core. */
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
        // The append checks whether the logs agree. The heartbeat has an answer in any case, and one of its own.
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
        // A call of a node of another design.
        return [];
    }
  }

  /** Answers the requests that a message of the core speaks of, which may be none or many. */
  answers(message: Message): readonly RpcAnswer[] {
    const { term } = message;
    switch (message.kind) {
      case 'vote': {
        const { pre, granted, committed, voterTerm } = message;
        const answer = { voteGranted: granted, committed };
        // Each pre-vote has an answer. A request for a vote may be disregarded while a leader is heard; a
        // later answer to the same candidate in the same term holds for it as well.
        if (pre) return this.#settleFirst(voterTerm, (open) => isVoteRequest(open, true) && answer);
        return this.#settle(term, (open) => {
          if (!isVoteRequest(open, false) || open.term > term) return false;
          return open.term === term ? answer : { ...answer, voteGranted: false };
        });
      }
      case 'append-ack':
        return this.#settle(term, (open) => {
          if (open.term !== term) return false;
          if (open.kind === 'append') {
            return lastOf(open) <= message.matched && success(message.matched, lastOf(open));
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
          // If the logs agree less far than the request went, the rest is on its way to the disk.
          return message.missing ? { success: false } : success(message.matched, open.sent.index);
        });
      case 'snapshot-ack':
        return this.#settleFirst(term, (open) => {
          if (open.kind !== 'snapshot-chunk' || open.base.index !== message.index) return false;
          if (endOf(open) !== message.stored) return { nextOffset: message.stored };
          // The last piece is answered when the snapshot is installed, by an acknowledgement of its entries.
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

  /** The connection has ended, or another took its place: requests on it cannot be answered. */
  ended(): void {
    this.#openRequests = [];
  }

  #settleFirst(term: Term, answerTo: (open: Message) => Answer | false): readonly RpcAnswer[] {
    let isFirst = true;
    return this.#settle(term, (open) => {
      const answer = isFirst && answerTo(open);
      if (answer !== false) isFirst = false;
      return answer;
    });
  }

  /** Forgets the requests that have an answer now. */
  #settle(term: Term, answerTo: (open: Message) => Answer | false): readonly RpcAnswer[] {
    const answers: RpcAnswer[] = [];
    this.#openRequests = this.#openRequests.filter(({ id, message }) => {
      const answer = answerTo(message);
      if (answer !== false) answers.push({ re: id, term, ...answer });
      return answer === false;
    });
    return answers;
  }
}

/** The peer's entries are in this log up to `matched`, while its request went up to `last`. */
function success(matched: LogIndex, last: LogIndex): Answer {
  return { success: true, ...(matched !== last && { matchIndex: matched }) };
}

function isVoteRequest(message: Message, pre: boolean): boolean {
  return message.kind === 'vote-request' && message.pre === pre;
}

function readAttempt(fields: Fields): { readonly incarnation: number; readonly attempt: number } {
  return { incarnation: fields.count('incarnation'), attempt: fields.count('attempt') };
}
