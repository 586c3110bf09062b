import type { NodeId } from '../../../history/history.ts';
import { messageOf } from '../../../lab-error.ts';
import { Correspondence } from '../../../wires/etcd/correspondence.ts';
import { MemberConnection } from '../../../wires/etcd/member-connection.ts';
import type { Wire } from '../../../wires/wire.ts';
import { Exchange, type Way } from './exchange.ts';
import type { MessageRecord } from './message-record.ts';
import type { Heard } from './spool.ts';

/** Takes what comes on one connection, in both directions. Throws an error that names what it does not understand. */
type Reader = (heard: Heard) => void;

/** Reads one connection until its bytes are not as their protocol says. From there on the record has a gap. */
export function untilUnreadable({ from, to }: Way, record: MessageRecord, read: Reader): Reader {
  let isReadable = true;
  return (heard) => {
    try {
      if (isReadable) read(heard);
    } catch (error) {
      isReadable = false;
      record.gap(heard.time, `between ${from} and ${to}: ${messageOf(error)}`);
    }
  };
}

/** The node that dialled calls, and the other one answers. */
export function callsAndAnswers(wire: Wire, record: MessageRecord): (way: Way) => Reader {
  return (way) => {
    const exchange = new Exchange(record);
    const words = wire.open(way);
    // For answers to requests that were sent again. Nothing tells to which they belong if answers only keep an order.
    const wordsAgain = wire.answersInOrder ? undefined : wire.open(way);
    return (heard) => {
      const { side, bytes } = heard;
      if (side === 'request')
        for (const { id, call } of words.readCalls(bytes)) exchange.asks(way, id, call, heard);
      else
        for (const { re, answer } of (side === 'answer' ? words : wordsAgain)?.readAnswers(bytes) ?? [])
          exchange.answers(re, answer, heard);
    };
  };
}

/** Both nodes of a connection send messages, and an answer may come on another connection than its call. */
export function lettersOfMembers(
  voters: readonly NodeId[],
  record: MessageRecord,
  ways: Iterable<Way>,
): (way: Way) => Reader {
  const exchange = new Exchange(record);
  const correspondence = new Correspondence(voters);
  const all = [...ways];
  return (way) => {
    const connection = new MemberConnection();
    const back = all.find(({ from, to }) => from === way.to && to === way.from) ?? {
      from: way.to,
      to: way.from,
    };
    return (heard) => {
      if (heard.side === 'answer again') return;
      const [sender, other] = heard.side === 'request' ? [way, back] : [back, way];
      for (const message of connection.read(heard.side, heard.bytes)) {
        const said = correspondence.hear(sender.from, other.from, message);
        if (said === undefined) continue;
        if ('call' in said) exchange.asks(sender, said.id, said.call, heard);
        else exchange.answers(said.re, said.answer, heard);
      }
    };
  };
}
