import { expect, test } from '@jest/globals';
import { rpcLines } from './rpc-lines.ts';

const read = (text: string) => rpcLines.open({ from: 'n1', to: 'n2' }).readResponses(Buffer.from(text));

test('a line may begin with spaces, as any JSON may', () => {
  expect(read('  {"re":1,"term":2}\n')).toMatchObject([{ re: 1, response: { term: 2 } }]);
});

test('rejects another protocol at its first byte, without waiting for a newline', () => {
  expect(() => read('hello')).toThrow('docs/reference/rpc.md');
});

test('a message that the node could not map is untranslatable, not malformed', () => {
  expect(() => read('{"re":1,"unmapped":"Args.Foo"}\n')).toThrow(
    expect.objectContaining({ code: 'unmapped', message: 'Args.Foo' }),
  );
  expect(read('{"re":1,"term":2,"note":"unmapped"}\n')).toHaveLength(1);
});

test('a request and a response may arrive in interleaved pieces', () => {
  const codec = rpcLines.open({ from: 'n1', to: 'n2' });
  const call = codec.writeCall(2, { type: 'TimeoutNow', term: 3 }, false) ?? Buffer.of();
  const response = codec.writeResponse(1, { term: 2 });
  expect(codec.readCalls(call.subarray(0, 9))).toEqual([]);
  expect(codec.readResponses(response.subarray(0, -1))).toEqual([]);
  expect(codec.readCalls(call.subarray(9))).toMatchObject([{ id: 2, call: { term: 3 } }]);
  expect(codec.readResponses(response.subarray(-1))).toMatchObject([{ re: 1, response: { term: 2 } }]);
});
