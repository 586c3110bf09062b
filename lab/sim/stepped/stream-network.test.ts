import { expect, test } from '@jest/globals';
import type { RelayedConnection } from '../../disks/relayed-connection.ts';
import type { Stepper } from '../../disks/stepper.ts';
import type { OpaqueMessage } from '../clocked/clocked-cluster.ts';
import { StreamNetwork } from './stream-network.ts';

const half = () =>
  ({ write: () => undefined, end: () => undefined, reset: () => undefined }) as unknown as RelayedConnection;
const stepper = () => ({ nowNs: 0, isAttached: true, dial: half, options: { listenPeer: '' } });

test('a node that has not noticed a reset gets time to redial after its next request, but only once', () => {
  const nodes = { n1: stepper(), n2: stepper() };
  const steppers = new Map(Object.entries(nodes)) as unknown as Map<string, Stepper>;
  const network = new StreamNetwork(steppers, 'reset');
  const [forward, backward] = [half(), half()];
  steppers.get('n1')?.onDial?.('n2', forward, undefined);
  steppers.get('n2')?.onDial?.('n1', backward, undefined);
  const send = (connection: RelayedConnection, decide: (message: OpaqueMessage) => void) => {
    network.listener = { sent: decide, abandoned: () => undefined };
    connection.onData?.(Buffer.from('x'));
    network.publish();
  };
  const isRedialling = () => network.isRedialling('n2', 'n1');

  send(backward, (message) => message.drop());
  expect(isRedialling()).toBe(true);
  nodes.n2.nowNs += 200e6;
  expect(isRedialling()).toBe(false);
  send(forward, (message) => message.deliver());
  expect(isRedialling()).toBe(true);
  nodes.n2.nowNs += 200e6;
  send(forward, (message) => message.deliver());
  expect(isRedialling()).toBe(false);
});
