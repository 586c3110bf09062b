import type { NodeId } from '../../../formats/history/history.ts';
import { CallMatcher } from '../../../adapters/protocols/etcd/call-matcher.ts';
import { MemberConnection } from '../../../adapters/protocols/etcd/member-connection.ts';
import type { PeerProtocol } from '../../../adapters/protocols/peer-protocol.ts';
import { CallRecorder, type NodeLink } from './call-recorder.ts';
import type { MessageRecord } from './message-record.ts';
import type { Chunk } from './spool.ts';

/** Parses the chunks of one connection, in both directions. Throws a descriptive error on invalid data. */
export type Reader = (chunk: Chunk) => void;

/** Returns readers for protocols in which the dialling node sends RPCs and the other node responds. */
export function requestResponseReaders(
  protocol: PeerProtocol,
  record: MessageRecord,
): (link: NodeLink) => Reader {
  return (link) => {
    const exchange = new CallRecorder(record);
    const reader = protocol.open(link);
    // A fault can duplicate a request, and this second parser reads the responses to the duplicates. Matching
    // such a response to its request needs an ID. So if the protocol has no IDs, these responses are ignored.
    const repeatsReader = protocol.respondsInOrder ? undefined : protocol.open(link);
    return (chunk) => {
      const { side, bytes } = chunk;
      if (side === 'request')
        for (const { id, call } of reader.readCalls(bytes)) exchange.addCall(link, id, call, chunk);
      else
        for (const { re, response } of (side === 'response' ? reader : repeatsReader)?.readResponses(bytes) ??
          [])
          exchange.addResponse(re, response, chunk);
    };
  };
}

/**
 * Returns readers for etcd, where both ends send messages and a response may use a different connection than
 * its RPC.
 */
export function etcdReaders(
  voters: readonly NodeId[],
  record: MessageRecord,
  links: readonly NodeLink[],
): (link: NodeLink) => Reader {
  const exchange = new CallRecorder(record);
  const matcher = new CallMatcher(voters);
  return (link) => {
    const connection = new MemberConnection();
    const ends = { from: link.to, to: link.from };
    const back = links.find(({ from, to }) => from === ends.from && to === ends.to) ?? ends;
    return (chunk) => {
      if (chunk.side === 'repeat-response') return;
      const [sender, other] = chunk.side === 'request' ? [link, back] : [back, link];
      for (const message of connection.read(chunk.side, chunk.bytes)) {
        const content = matcher.match(sender.from, other.from, message);
        if (content === undefined) continue;
        if ('call' in content) exchange.addCall(sender, content.id, content.call, chunk);
        else exchange.addResponse(content.re, content.response, chunk);
      }
    };
  };
}
