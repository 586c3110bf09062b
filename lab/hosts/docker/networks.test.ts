import { expect, test } from '@jest/globals';
import type Docker from 'dockerode';
import { optionsOf } from '../testdata/options.ts';
import { createNetworks } from './networks.ts';

/** Creates the networks of one node on a fake engine, which first responds with each of `errors`. */
async function requestsFor(isVirtualMachine: boolean, errors: string[] = []) {
  const requests: Docker.NetworkCreateOptions[] = [];
  const engine = {
    listNetworks: () => Promise.resolve([]),
    createNetwork(options: Docker.NetworkCreateOptions) {
      requests.push(options);
      const error = errors.shift();
      return error === undefined ? Promise.resolve() : Promise.reject(new Error(error));
    },
  } as unknown as Docker;
  const options = { runId: 'r', source: { kind: 'image', image: 'none' }, logDirectory: '' } as const;
  const { isRouted } = await createNetworks(
    engine,
    { ...options, ...optionsOf('n1') },
    { isVirtualMachine, bridged: ['n1'] },
  );
  expect(isRouted).toBe(false);
  return requests;
}

test.each([true, false])(
  'the front network masquerades only in a virtual machine (%p)',
  async (isVirtualMachine) => {
    const [front, ofNode] = await requestsFor(isVirtualMachine);
    expect(front?.Options).toEqual({
      'com.docker.network.bridge.enable_ip_masquerade': `${isVirtualMachine}`,
    });
    expect(ofNode?.Internal).toBe(true);
  },
);

test.each([
  'Pool overlaps with other one on this address space',
  'subnet 10.213.0.0/29 is already used on the host or by another config',
])('tries another subnet after "%s"', async (error) => {
  expect(await requestsFor(false, [error])).toHaveLength(3);
});
