import { afterEach, expect, test } from '@jest/globals';
import Docker from 'dockerode';
import { thisMachine } from '../../os/limits/machine.ts';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { capacityOf, watchEngine } from './engine-shortages.ts';
import { mockEngine } from './testdata/engine-mock.ts';

afterEach(() => void Reflect.deleteProperty(thisMachine(), 'wholeMemory'));

testOnLinux('a local container engine')('only an engine on this machine shares its shortages', () => {
  thisMachine().wholeMemory = () => ({ resource: 'memory', name: '<memory>', total: 2 ** 30, free: 0 });
  const socket = new Docker({ socketPath: 'unused' });
  using local = watchEngine(socket, {});
  using desktop = watchEngine(socket, { OperatingSystem: 'Docker Desktop' });
  using remote = watchEngine(new Docker({ host: '127.0.0.1', port: 1 }), {});
  expect(local.check()).toContain('<memory>');
  expect([desktop.check(), remote.check()]).toEqual([undefined, undefined]);
});

test('the capacity of an engine on another machine follows from its own memory and cores', async () => {
  await using mock = await mockEngine(() => ({ NCPU: 3, MemTotal: 2 * 2 ** 30 }));
  expect(await capacityOf(mock.engine)).toEqual({
    cores: 3,
    nodesMax: 3,
    name: expect.stringContaining('2048 MiB'),
  });
});
