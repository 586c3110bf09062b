/** The disk tests of `cluster.conformance.ts`. */
import { expect, test } from '@jest/globals';
import { EndpointError } from '../../adapters/endpoint.ts';
import { lostRequestTimeoutMs, type Fixture } from '../testdata/echo-client.ts';
import { eventually } from '../../support/testing/eventually.ts';

/** @param hasPowerCuts whether this machine supports power cuts */
export function testDisks(fixture: () => Fixture, hasPowerCuts: boolean): void {
  test('keeps a node’s data across a kill, and deletes it on a wipe', async () => {
    const { cluster, echo, exits } = fixture();
    await echo.receivesFrom('n1', 'n3');
    await echo.increment('n3', 'clients');
    await echo.increment('n3', 'clients');
    await cluster.kill('n3');
    await expect(echo.counter('n3')).rejects.toBeInstanceOf(EndpointError);
    // A dead node does not affect the others: dials to it are refused or closed, and do not hang.
    await echo.receivesFrom('n1', 'n2');
    await echo.isCutOffFrom('n1', 'n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(2);
    await Promise.all([echo.receivesFrom('n3', 'n1'), echo.receivesFrom('n1', 'n3')]);

    await cluster.kill('n3');
    await cluster.wipe('n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(0);
    await echo.receivesFrom('n1', 'n3');
    expect(exits).toEqual([]);
  });

  test('changes the files of a node that is down, and keeps the change across a power cut', async () => {
    const { cluster, echo } = fixture();
    await echo.increment('n3', 'observer');
    await cluster.kill('n3');
    await cluster.damage?.('n3', async ({ files }) => {
      await files.find(({ path }) => path === 'counter')?.replace(Buffer.from('70'));
      return { how: 'flip' };
    });
    await cluster.start('n3');
    await cluster.cutPower('n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(70);
    await cluster.kill('n3');
    await cluster.damage?.('n3', (data) => data.wipe().then(() => ({ how: 'wipe' })));
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(0);
  });

  test('keeps only flushed data after a power cut', async () => {
    const { cluster, echo, exits } = fixture();
    expect(cluster.diskFaultsSkipped === undefined).toBe(hasPowerCuts);
    const lost = hasPowerCuts ? 1 : 0;
    await echo.increment('n3', 'observer');
    await echo.flush('n3');
    await echo.increment('n3', 'observer');
    await cluster.cutPower('n3');
    await expect(echo.counter('n3')).rejects.toBeInstanceOf(EndpointError);
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(2 - lost);
    // Unflushed data that survived a kill is still lost in a later power cut.
    await echo.increment('n3', 'observer');
    await cluster.kill('n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(3 - lost);
    await cluster.cutPower('n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(3 - 2 * lost);

    await cluster.kill('n3');
    await cluster.wipe('n3');
    await cluster.start('n3');
    await cluster.cutPower('n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(0);
    await echo.receivesFrom('n1', 'n3');
    expect(exits).toEqual([]);
  });

  test('blocks writers on a stalled disk until it is resumed, the stall expires, or the node is killed', async () => {
    const { cluster, echo, exits } = fixture();
    const before = await echo.counter('n3');
    const write = (): Promise<void> => echo.increment('n3', 'observer', lostRequestTimeoutMs);
    const isStalled = async (): Promise<void> => {
      await cluster.stallDisk('n3');
      // Two overlapping faults may stall the same disk.
      await cluster.stallDisk('n3');
      if (hasPowerCuts) await expect(write()).rejects.toMatchObject({ code: 'timeout' });
      else await echo.increment('n3', 'observer');
    };
    await isStalled();
    await cluster.resumeDisk('n3');
    await eventually(async () => expect(await echo.counter('n3')).toBe(before + 1));
    await isStalled();
    // The test does not resume the disk this time, so the write completes only if the stall expires.
    await eventually(async () => expect(await echo.counter('n3')).toBe(before + 2));
    await isStalled();
    await cluster.kill('n3');
    await cluster.start('n3');
    await echo.increment('n3', 'observer');
    await echo.receivesFrom('n1', 'n3');
    expect(exits).toEqual([]);
  });

  test.each(['full', 'read-only'] as const)(
    'makes a disk fail as %s, tolerates the node’s exit, and restarts it on a working disk',
    async (how) => {
      const { cluster, echo, exits } = fixture();
      await echo.increment('n3', 'observer');
      await echo.flush('n3');
      const flushed = await echo.counter('n3');
      await cluster.failDisk('n3', how);
      if (hasPowerCuts) await expect(echo.increment('n3', 'observer')).rejects.toThrow();
      await cluster.kill('n3');
      await cluster.start('n3');
      await echo.increment('n3', 'observer');
      expect(await echo.counter('n3')).toBe(flushed + 1);
      await echo.receivesFrom('n1', 'n3');
      expect(exits).toEqual([]);
    },
  );
}
