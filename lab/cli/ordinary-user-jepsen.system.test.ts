/**
 * Runs `make jepsen` as a non-root user. On an overloaded machine the correct verdict of such a short run is
 * "inconclusive", so this file runs alone.
 * @exclusive
 */
import { existsSync, statSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { describeWithEngine } from '../hosts/docker/testing/test-engine.ts';
import { diskSkip, makeJepsen, testInProcesses } from './testdata/ordinary-user-jepsen-tests.ts';

const describeContainers = await describeWithEngine();

testInProcesses('TIME=8 NEMESIS=power-cut');

describeContainers('as a member of the container engine’s group', () => {
  test('make jepsen passes in containers through Toxiproxy, with power cuts', async () => {
    const socket = '/var/run/docker.sock';
    const gid = existsSync(socket) ? statSync(socket).gid : undefined;
    const faults = existsSync('/dev/loop-control') ? 'partition,power-cut' : 'partition';
    const results = await makeJepsen(`CLUSTER=docker TIME=12 NEMESIS=${faults}`, gid);
    expect(results).toMatchObject({ verdict: 'pass', cluster: 'docker', proxy: { name: 'toxiproxy' } });
    expect(results.skipped).not.toContainEqual(diskSkip);
  });
});
