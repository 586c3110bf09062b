import type { NodeId } from '../../../formats/history/history.ts';
import { CallMatcher } from '../../protocols/etcd/call-matcher.ts';
import { MemberConnection } from '../../protocols/etcd/member-connection.ts';
import type { Wire } from '../../protocols/wire.ts';
import { CallRecorder, type Way } from './call-recorder.ts';
import type { MessageRecord } from './message-record.ts';
import type { Piece } from './spool.ts';

/** Takes what comes on one connection, in both directions. Throws an error that names what it does not understand. */
type Reader = (piece: Piece) => void;

/** The node that dialled calls, and the other one answers. */
export function callsAndAnswers(wire: Wire, record: MessageRecord): (way: Way) => Reader {
  return (way) => {
    const exchange = new CallRecorder(record);
    const reader = wire.open(way);
    // For answers to requests that were sent again. Nothing tells to which they belong if answers only keep an order.
    const repeatsReader = wire.answersInOrder ? undefined : wire.open(way);
    return (piece) => {
      const { side, bytes } = piece;
      if (side === 'request')
        for (const { id, call } of reader.readCalls(bytes)) exchange.asks(way, id, call, piece);
      else
        for (const { re, answer } of (side === 'answer' ? reader : repeatsReader)?.readAnswers(bytes) ?? [])
          exchange.answers(re, answer, piece);
    };
  };
}

/** Both nodes of a connection send messages, and an answer may come on another connection than its call. */
export function lettersOfMembers(
  voters: readonly NodeId[],
  record: MessageRecord,
  ways: readonly Way[],
): (way: Way) => Reader {
  const exchange = new CallRecorder(record);
  const matcher = new CallMatcher(voters);
  return (way) => {
    const connection = new MemberConnection();
    const ends = { from: way.to, to: way.from };
    const back = ways.find(({ from, to }) => from === ends.from && to === ends.to) ?? ends;
    return (piece) => {
      if (piece.side === 'answer again') return;
      const [sender, other] = piece.side === 'request' ? [way, back] : [back, way];
      for (const message of connection.read(piece.side, piece.bytes)) {
        const content = matcher.hear(sender.from, other.from, message);
        if (content === undefined) continue;
        if ('call' in content) exchange.asks(sender, content.id, content.call, piece);
        else exchange.answers(content.re, content.answer, piece);
      }
    };
  };
}
