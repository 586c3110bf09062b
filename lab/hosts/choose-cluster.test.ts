/** @isolated because Testcontainers remembers the first engine that it finds. */
import { expect, test } from '@jest/globals';
import { hasLinuxFacilities } from '../support/linux-facilities.ts';
import { withVariables } from '../support/testing/with-variables.ts';
import { chooseCluster } from './choose-cluster.ts';
import { mockEngine } from './docker/testdata/engine-mock.ts';

test('with a rootless engine, the reference node runs in processes, and an image gets a warning, and another without Linux', async () => {
  await using mock = await mockEngine(() => ({ SecurityOptions: ['name=rootless'], Components: [] }));
  process.env.DOCKER_HOST = mock.address;
  const lines: string[] = [];
  const choose = (program: Parameters<typeof chooseCluster>[1]) =>
    chooseCluster({ program, cluster: 'auto', env: {} }, program, {
      prefersContainers: true,
      logLine: (line) => lines.push(line),
    });
  expect(await choose({ kind: 'reference' })).toMatchObject({
    kind: 'process',
    whyProcesses: expect.stringContaining('rootless'),
  });
  expect(await choose({ kind: 'image', image: 'mine' })).toMatchObject({ kind: 'docker' });
  const rootless = expect.stringMatching(/rootless.*--cluster process/);
  const withoutLinux = expect.stringMatching(/crash.*--cluster process/);
  expect(lines.splice(0)).toEqual(hasLinuxFacilities() ? [rootless] : [rootless, withoutLinux]);
  using _ = withVariables({ RAFT_LAB_LINUX: 'off' });
  await choose({ kind: 'image', image: 'mine' });
  expect(lines).toEqual([rootless, withoutLinux]);
});
