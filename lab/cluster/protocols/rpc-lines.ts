/** Lines of JSON, as `docs/rpc.md` has them. */
import { readRpcLine, type RpcLine } from '../../formats/history/rpc.ts';
import { brace, lineBytesMax, LineSplitter } from './line-splitter.ts';
import type { Ends, Wire, WireConnection } from './wire.ts';

const space = ' '.charCodeAt(0);

export const rpcLines: Wire = { answersInOrder: false, greeting: Buffer.of(), open: openConnection };

function openConnection({ from }: Ends): WireConnection {
  const splitter = new LineSplitter();
  const linesIn = (bytes: Buffer): (RpcLine & { readonly bytes: Buffer })[] => {
    const first = bytes.find((byte) => byte > space) ?? brace;
    if (splitter.begunBytes === 0 && first !== brace)
      throw new Error('the nodes speak another protocol than that of docs/rpc.md');
    const lines = splitter
      .push(bytes)
      .map((line) => ({ ...readRpcLine(line.toString('utf8')), bytes: line }));
    if (splitter.begunBytes > lineBytesMax) throw new Error(`a line is longer than ${lineBytesMax} bytes`);
    return lines;
  };
  const written = (line: object): Buffer => Buffer.from(`${JSON.stringify(line)}\n`);
  return {
    readCalls: (bytes) =>
      linesIn(bytes).flatMap((line) => {
        if (line.kind === 'answer') throw new Error('an answer came on a connection that the node dialled');
        return line.kind === 'call' ? [line] : [];
      }),
    readAnswers: (bytes) =>
      linesIn(bytes).map((line) => {
        if (line.kind !== 'answer') throw new Error('a call came on a connection that the node accepted');
        return line;
      }),
    writeCall: (id, call) => written({ ...call, id, from }),
    writeAnswer: (re, answer) => written({ re, ...answer }),
  };
}
