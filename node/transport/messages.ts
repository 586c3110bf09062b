/** The binary format of the core's messages. */
import type { Message, RefusalReason } from '../core/messages.ts';
import { configurationFormat, entryFormat, positionFormat } from '../encoding/entries.ts';
import { among, bytes, flag, type Format, listOf, oneOf, u48 } from '../encoding/formats.ts';

/** The encoded size of a no-op entry, the smallest kind. */
const entryBytesMin = 13;
const reason = among<RefusalReason>('the reason of a refusal', ['not-leader', 'out-of-space']);
const attempt = { term: u48, incarnation: u48, attempt: u48 };

export const messageFormat: Format<Message> = oneOf<Message>('a message', {
  'vote-request': {
    term: u48,
    pre: flag,
    last: positionFormat,
    committed: positionFormat,
    transfer: flag,
  },
  vote: { term: u48, voterTerm: u48, pre: flag, granted: flag, committed: positionFormat },
  append: { term: u48, previous: positionFormat, commit: u48, entries: listOf(entryFormat, entryBytesMin) },
  'append-ack': { term: u48, matched: u48 },
  'append-reject': { term: u48, rejected: u48, hint: positionFormat },
  heartbeat: { term: u48, round: u48, commit: u48, sent: positionFormat },
  'heartbeat-ack': { term: u48, round: u48, matched: u48, missing: flag },
  'snapshot-chunk': {
    term: u48,
    base: positionFormat,
    configuration: configurationFormat,
    offset: u48,
    data: bytes,
    isLast: flag,
  },
  'snapshot-ack': { term: u48, index: u48, stored: u48 },
  'timeout-now': { term: u48 },
  stale: { term: u48 },
  forward: { ...attempt, command: bytes },
  'forward-refused': { ...attempt, reason },
  'read-index': attempt,
  'read-index-answer': { ...attempt, index: u48 },
  'read-index-refused': attempt,
});
