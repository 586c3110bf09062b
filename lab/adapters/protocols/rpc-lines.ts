/** The peer protocol of `docs/reference/rpc.md`: one JSON object per line. */
import { readRpcLine, type RpcLine } from '../../formats/history/rpc.ts';
import { brace, lineBytesMax, LineSplitter } from './line-splitter.ts';
import { Untranslatable, type Ends, type PeerProtocol, type ConnectionCodec } from './peer-protocol.ts';

const space = ' '.charCodeAt(0);

export const rpcLines: PeerProtocol = { respondsInOrder: false, greeting: Buffer.of(), open: openConnection };

/** @throws Untranslatable if the line has the field `unmapped`, in which the node gives the reason */
function readMapped(text: string): RpcLine {
  const { unmapped } = text.includes('"unmapped"') ? (JSON.parse(text) as { unmapped?: unknown }) : {};
  if (typeof unmapped === 'string') throw new Untranslatable('unmapped', unmapped);
  return readRpcLine(text);
}

/** Returns a parser for one direction of a connection, which yields the lines that each chunk completes. */
function lineReader(): (bytes: Buffer) => (RpcLine & { readonly bytes: Buffer })[] {
  const splitter = new LineSplitter();
  return (bytes) => {
    const first = bytes.find((byte) => byte > space) ?? brace;
    if (splitter.partialBytes === 0 && first !== brace)
      throw new Error('the nodes do not use the protocol of docs/reference/rpc.md');
    const lines = splitter.push(bytes).map((line) => ({ ...readMapped(line.toString('utf8')), bytes: line }));
    if (splitter.partialBytes > lineBytesMax) throw new Error(`a line is longer than ${lineBytesMax} bytes`);
    return lines;
  };
}

function openConnection({ from }: Ends): ConnectionCodec {
  const [requestsIn, responsesIn] = [lineReader(), lineReader()];
  const written = (line: object): Buffer => Buffer.from(`${JSON.stringify(line)}\n`);
  return {
    readCalls: (bytes) =>
      requestsIn(bytes).flatMap((line) => {
        if (line.kind === 'answer')
          throw new Error('a response arrived on a connection that the node dialled');
        return line.kind === 'call' ? [line] : [];
      }),
    readResponses: (bytes) =>
      responsesIn(bytes).map((line) => {
        if (line.kind !== 'answer')
          throw new Error('a request arrived on a connection that the node accepted');
        return { re: line.re, response: line.answer };
      }),
    writeCall: (id, call) => written({ ...call, id, from }),
    writeResponse: (re, response) => written({ re, ...response }),
  };
}
