import { afterEach, expect } from '@jest/globals';
import Docker from 'dockerode';
import { thisMachine } from '../../os/limits/machine.ts';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { watchEngine } from './engine-shortages.ts';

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
