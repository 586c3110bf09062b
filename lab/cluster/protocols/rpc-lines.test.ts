import { expect, test } from '@jest/globals';
import { rpcLines } from './rpc-lines.ts';

const read = (text: string) => rpcLines.open({ from: 'n1', to: 'n2' }).readResponses(Buffer.from(text));

test('a line may begin with spaces, as any JSON may', () => {
  expect(read('  {"re":1,"term":2}\n')).toMatchObject([{ re: 1, response: { term: 2 } }]);
});

test('rejects another protocol at its first byte, without waiting for a newline', () => {
  expect(() => read('hello')).toThrow('docs/rpc.md');
});

test('a message that the node could not map is untranslatable, not malformed', () => {
  expect(() => read('{"re":1,"unmapped":"Args.Foo"}\n')).toThrow(
    expect.objectContaining({ code: 'unmapped', message: 'Args.Foo' }),
  );
  expect(read('{"re":1,"term":2,"note":"unmapped"}\n')).toHaveLength(1);
});
