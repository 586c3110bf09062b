import { expect, test } from '@jest/globals';
import Docker from 'dockerode';
import { importRoot } from './base-image.ts';

test('includes the error output of the script if an image cannot be imported', async () => {
  const failing = importRoot(new Docker(), 'raft-lab/none:1', '/bin/sh', '-c', 'echo no disk >&2; exit 3');
  await expect(failing).rejects.toMatchObject({ code: 'image' });
  await expect(failing).rejects.toThrow(/no disk/);
});
