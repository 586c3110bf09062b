import { expect, test } from '@jest/globals';
import { requireIsolation } from './isolation.ts';
import { mockEngine } from './testdata/engine-mock.ts';

const docker = { Components: [{ Name: 'Engine', Version: '29.1.0' }, { Name: 'containerd' }] };
const podman = { Components: [{ Name: 'Podman Engine', Version: '5.6.0' }, { Name: 'Conmon' }] };
const sizes = { VolumeUsage: { TotalVolumes: 0 } };

/** The warning about an engine, and the reason for its refusal. */
async function verdictOn(version: object, usage: object, isStrangers: boolean): Promise<string[]> {
  await using mock = await mockEngine((path) => (path === '/version' ? version : usage));
  const said: string[] = [];
  await requireIsolation(mock.engine, isStrangers, (line) => said.push(`warned: ${line}`)).catch(
    (error: unknown) => {
      expect(error).toMatchObject({ name: 'LabError', code: 'engine' });
      said.push(`refused: ${String(error)}`);
    },
  );
  return said;
}

test('Docker is good enough for everybody’s nodes', async () => {
  expect(await verdictOn(docker, sizes, false)).toEqual([]);
  expect(await verdictOn(docker, sizes, true)).toEqual([]);
});

test('Podman runs one’s own nodes, with a warning, and no submissions', async () => {
  expect(await verdictOn(podman, sizes, false)).toEqual([expect.stringMatching(/^warned: .*Podman/)]);
  expect(await verdictOn(podman, sizes, true)).toEqual([expect.stringMatching(/^refused: .*Podman.*Docker/)]);
});

test('an engine that tells no sizes of volumes cannot limit the disks of submissions', async () => {
  expect(await verdictOn(docker, {}, false)).toEqual([]);
  expect(await verdictOn(docker, {}, true)).toEqual([expect.stringMatching(/^refused: .*volume/)]);
});
