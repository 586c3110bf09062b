import { expect, test } from '@jest/globals';
import { withoutDiskFaults } from '../support/check-outcome.ts';
import type { Endpoint } from '../adapters/endpoint.ts';
import { withFallbacks, type CustomCluster } from './custom-cluster.ts';

/**
 * A custom cluster written for the lab's first release. It has the deprecated method `door`, and none of the
 * methods that were added later.
 */
class FirstReleaseCluster {
  readonly #did: string[] = [];
  door(node: string, via: string): Endpoint {
    this.#did.push(`door ${node} ${via}`);
    return { send: () => Promise.reject(new Error('not connected')) };
  }
  kill(node: string): Promise<void> {
    this.#did.push(`kill ${node}`);
    return Promise.resolve();
  }
  output(node: string): Promise<string> {
    return Promise.resolve(`${node} is up; ${this.#did.join(', ')}`);
  }
}

test('a cluster written for the first release gets fallbacks for the later methods', async () => {
  const cluster = withFallbacks(new FirstReleaseCluster() as unknown as CustomCluster);
  cluster.endpoint('n1', 'clients');
  await cluster.cutPower('n2');
  await Promise.all([cluster.stallDisk('n1'), cluster.resumeDisk('n1'), cluster.failDisk('n1', 'full')]);
  expect(await cluster.log('n1')).toBe('n1 is up; door n1 clients, kill n2');
  expect(cluster.diskFaultsSkipped).toBeDefined();
});

test('a cluster that has the later members keeps them', () => {
  const whole = { diskFaultsSkipped: undefined, endpoint: () => 'mine' } as unknown as CustomCluster;
  expect(withFallbacks(whole)).toMatchObject({ diskFaultsSkipped: undefined });
  expect(withFallbacks(whole).endpoint('n1', 'clients')).toBe('mine');
});

test('the deprecated steadyPower still says whether a cluster supports disk faults', () => {
  const skipOf = (cause: string | undefined) =>
    withFallbacks({ steadyPower: cause } as unknown as CustomCluster).diskFaultsSkipped;
  expect(skipOf(undefined)).toBeUndefined();
  expect(skipOf('tape')).toEqual(withoutDiskFaults('tape'));
});
