import { expect, test } from '@jest/globals';
import { requireIsolation } from './isolation.ts';
import { mockEngine } from './testdata/engine-mock.ts';

const docker = { Components: [{ Name: 'Engine', Version: '29.1.0' }, { Name: 'containerd' }] };
const podman = { Components: [{ Name: 'Podman Engine', Version: '5.6.0' }, { Name: 'Conmon' }] };
const sizes = { VolumeUsage: { TotalVolumes: 0 } };

/** Runs `requireIsolation` against a mock container engine, and returns its warning or its error message. */
async function verdictOn(version: object, usage: object, isUntrusted: boolean): Promise<string[]> {
  await using mock = await mockEngine((path) => (path === '/version' ? version : usage));
  const messages: string[] = [];
  await requireIsolation(mock.engine, isUntrusted, (line) => messages.push(`warned: ${line}`)).catch(
    (error: unknown) => {
      expect(error).toMatchObject({ name: 'LabError', code: 'engine' });
      messages.push(`refused: ${String(error)}`);
    },
  );
  return messages;
}

test('accepts Docker for trusted and untrusted nodes', async () => {
  expect(await verdictOn(docker, sizes, false)).toEqual([]);
  expect(await verdictOn(docker, sizes, true)).toEqual([]);
});

test('warns about Podman for trusted nodes, and rejects it for submissions', async () => {
  expect(await verdictOn(podman, sizes, false)).toEqual([expect.stringMatching(/^warned: .*Podman/)]);
  expect(await verdictOn(podman, sizes, true)).toEqual([expect.stringMatching(/^refused: .*Podman.*Docker/)]);
});

test('rejects an engine for submissions if it reports no volume sizes', async () => {
  expect(await verdictOn(docker, {}, false)).toEqual([]);
  expect(await verdictOn(docker, {}, true)).toEqual([expect.stringMatching(/^refused: .*volume/)]);
});
