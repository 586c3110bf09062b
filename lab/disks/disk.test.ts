import { expect, test } from '@jest/globals';
import type { ClusterOptions } from '../cluster/cluster.ts';
import { selectDisks } from '../hosts/testdata/select-disks.ts';
import { diskKinds, mountDisks, type Disk } from './disk.ts';

test('RAFT_LAB_DISKS selects one kind of disk or none, and by default both are tried', () => {
  expect(['', 'auto', 'recorder', 'loop', 'none'].map((value) => diskKinds({}, value))).toEqual([
    ['loop', 'recorder'],
    ['loop', 'recorder'],
    ['recorder'],
    ['loop'],
    [],
  ]);
  expect(diskKinds({ alone: 'n1' }, '')).toEqual(['recorder', 'loop']);
  expect(() => diskKinds({}, 'off')).toThrow(expect.objectContaining({ code: 'usage' }));
});

test('if one disk cannot be mounted, all are removed and the next kind is tried', async () => {
  using _disks = selectDisks('auto');
  const options = { source: { kind: 'image', image: 'node' }, env: {} } as ClusterOptions;
  const removed: string[] = [];
  const disk = (name: string, mounts: boolean) =>
    ({
      mount: () => (mounts ? Promise.resolve() : Promise.reject(new Error('EPERM'))),
      remove: () => Promise.resolve(void removed.push(name)),
    }) as Disk;
  const working = new Map([['n1', disk('recorded', true)]]);
  const loop = () =>
    Promise.resolve(
      new Map([
        ['n1', disk('n1', true)],
        ['n2', disk('n2', false)],
      ]),
    );
  const mounted = await mountDisks(options, { loop, recorder: () => Promise.resolve(working) });
  expect(mounted).toEqual({ disks: working, diskFaultsSkipped: undefined });
  expect(removed).toEqual(['n1', 'n2']);

  const none = await mountDisks(options, {
    loop,
    recorder: () => Promise.reject(new Error('ENOENT')),
  });
  expect(none).toEqual({
    disks: new Map(),
    diskFaultsSkipped: expect.objectContaining({ reason: expect.stringMatching(/EPERM.*ENOENT/) }),
  });
});
