import { expect, test } from '@jest/globals';
import type { Endpoint } from './adapters/endpoint.ts';
import { completed, type OwnCluster } from './own-cluster.ts';

/** The methods of a cluster of the first release that today's lacks. */
class ClusterOfThen {
  readonly #did: string[] = [];
  door(node: string, entrance: string): Endpoint {
    this.#did.push(`door ${node} ${entrance}`);
    return { send: () => Promise.reject(new Error('nobody is there')) };
  }
  kill(node: string): Promise<void> {
    this.#did.push(`kill ${node}`);
    return Promise.resolve();
  }
  output(node: string): Promise<string> {
    return Promise.resolve(`${node} is up; ${this.#did.join(', ')}`);
  }
}

test('a cluster of the first release does what it can in the place of later methods', async () => {
  const cluster = completed(new ClusterOfThen() as unknown as OwnCluster);
  cluster.endpoint('n1', 'clients');
  await cluster.cutPower('n2');
  await Promise.all([cluster.stallDisk('n1'), cluster.resumeDisk('n1'), cluster.failDisk('n1', 'full')]);
  expect(await cluster.log('n1')).toBe('n1 is up; door n1 clients, kill n2');
  expect(cluster.steadyPower).toEqual(expect.any(String));
});

test('a cluster of today stays as it is', () => {
  const whole = { steadyPower: undefined, endpoint: () => 'mine' } as unknown as OwnCluster;
  expect(completed(whole)).toMatchObject({ steadyPower: undefined });
  expect(completed(whole).endpoint('n1', 'clients')).toBe('mine');
});
