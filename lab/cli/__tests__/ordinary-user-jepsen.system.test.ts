/**
 * Runs the default `make jepsen` as a non-root user. An overloaded machine would make it inconclusive, so this file
 * runs alone.
 * @exclusive
 */
import { existsSync, statSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { describeWithEngine } from '../../hosts/docker/testing/test-engine.ts';
import { diskSkip, makeJepsen } from '../testdata/ordinary-user-jepsen-tests.ts';

const describeContainers = await describeWithEngine();

describeContainers('as a member of the container engine’s group', () => {
  test('the default run passes in containers through Toxiproxy, with its scenarios and power cuts', async () => {
    const socket = '/var/run/docker.sock';
    const results = await makeJepsen('', existsSync(socket) ? statSync(socket).gid : undefined);
    expect(results).toMatchObject({
      verdict: 'pass',
      cluster: 'docker',
      nodes: 5,
      proxy: { name: 'toxiproxy' },
    });
    expect(results.scenarios?.filter(({ outcome }) => outcome === 'reached').length).toBeGreaterThan(10);
    expect(results.skipped).not.toContainEqual(diskSkip);
  });
});
