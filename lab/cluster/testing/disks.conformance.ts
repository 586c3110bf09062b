/** The cases of `cluster.conformance.ts` on the nodes' disks. */
import { expect, test } from '@jest/globals';
import { EndpointError } from '../adapters/endpoint.ts';
import { lostRequestTimeoutMs, type Trial } from '../testdata/echo-client.ts';
import { eventually } from '../testdata/eventually.ts';

/** @param hasPowerCuts whether this machine has disks that can lose their power */
export function testDisks(trial: () => Trial, hasPowerCuts: boolean): void {
  test('keeps the disk over a kill, and empties it when wiped', async () => {
    const { cluster, echo, exits } = trial();
    await echo.increment('n3', 'clients');
    await echo.increment('n3', 'clients');
    await cluster.kill('n3');
    await expect(echo.counter('n3')).rejects.toBeInstanceOf(EndpointError);
    // A dead peer disturbs no other; dials to it are refused or closed, and do not hang.
    await echo.hears('n1', 'n2');
    await echo.deafTo('n1', 'n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(2);
    await Promise.all([echo.hears('n3', 'n1'), echo.hears('n1', 'n3')]);

    await cluster.kill('n3');
    await cluster.wipe('n3');
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(0);
    await echo.hears('n1', 'n3');
    expect(exits).toEqual([]);
  });

  test('cuts the power: only flushed data is left', async () => {
    const { cluster, echo, exits } = trial();
    expect(cluster.steadyPower === undefined).toBe(hasPowerCuts);
    const lost = hasPowerCuts ? 1 : 0;
    await echo.increment('n3', 'observer');
    await echo.flush('n3');
    await echo.increment('n3', 'observer');
    await cluster.cutPower('n3');
    await expect(echo.counter('n3')).rejects.toBeInstanceOf(EndpointError);
    await cluster.start('n3');
    expect(await echo.counter('n3')).toBe(2 - lost);
    // Data that survived a kill may still be lost.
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
    await echo.hears('n1', 'n3');
    expect(exits).toEqual([]);
  });

  test('stalls a disk: writers wait until it goes on by command, by itself, or with the end of the node', async () => {
    const { cluster, echo, exits } = trial();
    const before = await echo.counter('n3');
    const write = (): Promise<void> => echo.increment('n3', 'observer', lostRequestTimeoutMs);
    const isStalled = async (): Promise<void> => {
      await cluster.stallDisk('n3');
      // Another step may want the same.
      await cluster.stallDisk('n3');
      if (hasPowerCuts) await expect(write()).rejects.toMatchObject({ code: 'timeout' });
      else await echo.increment('n3', 'observer');
    };
    await isStalled();
    await cluster.resumeDisk('n3');
    await eventually(async () => expect(await echo.counter('n3')).toBe(before + 1));
    await isStalled();
    // Nobody resumes it here.
    await eventually(async () => expect(await echo.counter('n3')).toBe(before + 2));
    await isStalled();
    await cluster.kill('n3');
    await cluster.start('n3');
    await echo.increment('n3', 'observer');
    await echo.hears('n1', 'n3');
    expect(exits).toEqual([]);
  });

  test.each(['full', 'read-only'] as const)(
    'has a disk fail: %s. The node may end, and is started on a disk that works',
    async (how) => {
      const { cluster, echo, exits } = trial();
      await echo.increment('n3', 'observer');
      await echo.flush('n3');
      const flushed = await echo.counter('n3');
      await cluster.failDisk('n3', how);
      if (hasPowerCuts) await expect(echo.increment('n3', 'observer')).rejects.toThrow();
      await cluster.kill('n3');
      await cluster.start('n3');
      await echo.increment('n3', 'observer');
      expect(await echo.counter('n3')).toBe(flushed + 1);
      await echo.hears('n1', 'n3');
      expect(exits).toEqual([]);
    },
  );
}
