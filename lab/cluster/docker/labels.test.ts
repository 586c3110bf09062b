import { expect, test } from '@jest/globals';
import { requireSameEngine } from './labels.ts';
import { mockEngine } from './testdata/engine-mock.ts';

test('Testcontainers must use the engine that the lab uses', async () => {
  await using rootful = await mockEngine(() => ({ Name: 'box', DockerRootDir: '/var/lib/docker' }));
  await using rootless = await mockEngine(() => ({
    Name: 'box',
    DockerRootDir: '/home/u/.local/share/docker',
  }));
  await expect(requireSameEngine(rootful.engine, rootful.engine)).resolves.toBeUndefined();
  await expect(requireSameEngine(rootful.engine, rootless.engine)).rejects.toMatchObject({ code: 'engine' });
});
