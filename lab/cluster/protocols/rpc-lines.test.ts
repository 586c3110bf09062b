import { expect, test } from '@jest/globals';
import { rpcLines } from './rpc-lines.ts';

const read = (text: string) => rpcLines.open({ from: 'n1', to: 'n2' }).readAnswers(Buffer.from(text));

test('a line may begin with spaces, as any JSON may', () => {
  expect(read('  {"re":1,"term":2}\n')).toMatchObject([{ re: 1, answer: { term: 2 } }]);
});

test('another protocol is refused at its first byte, before a line ends', () => {
  expect(() => read('hello')).toThrow('docs/rpc.md');
});
