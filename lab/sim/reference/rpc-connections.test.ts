import { expect, test } from '@jest/globals';
import { RpcConnections, type Payload } from './rpc-connections.ts';
import { VirtualTime } from '../world/virtual-time.ts';

function connect() {
  const rpc = new RpcConnections(new VirtualTime(), { announce: () => undefined });
  return {
    rpc,
    append: (index: number) =>
      rpc.encode('n1', 'n2', {
        kind: 'append',
        term: 1,
        previous: { index: index - 1, term: 1 },
        entries: [{ index, term: 1, payload: { kind: 'no-op' } }],
        commit: 0,
      }),
    acknowledge: (matched: number) => rpc.encode('n2', 'n1', { kind: 'append-ack', term: 1, matched }),
  };
}

const deliver = (payloads: readonly Payload[]) => payloads.flatMap(({ decode }) => decode());

test('pairs each response with its request, also after reordering and redelivery', () => {
  const { rpc, append, acknowledge } = connect();
  const [first, second] = [append(2), append(3)];
  deliver(second);
  rpc.encode('n2', 'n1', { kind: 'append-reject', term: 1, rejected: 2, hint: { index: 1, term: 1 } });
  deliver(first);
  acknowledge(2);
  deliver(second);
  acknowledge(3);
  expect(rpc.captured.flatMap((line) => ('re' in line ? [[line.re, line.answer.success]] : []))).toEqual([
    [1, false],
    [0, true],
    [1, true],
  ]);
});

test('a held response does not complete a request of the next incarnation', () => {
  const { rpc, append, acknowledge } = connect();
  deliver(append(2));
  const held = acknowledge(2);
  rpc.close('n1');
  deliver(append(3));
  expect(deliver(held)).toEqual([]);
  expect(deliver(acknowledge(3))).toMatchObject([{ matched: 3 }]);
});
