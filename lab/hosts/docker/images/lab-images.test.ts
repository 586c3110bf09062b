import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { mockEngine } from '../testdata/engine-mock.ts';
import { prepareCheckoutImage } from './lab-images.ts';

/** Returns the name of an image in an engine that has every image, and whose base image has this ID. */
async function nameOnBase(Id: string): Promise<string> {
  await using mock = await mockEngine(() => ({ Id }));
  const workspace = join(import.meta.dirname, '../../../..');
  const image = { repository: 'raft-lab/node', workspace, dockerfile: 'docker/node.Dockerfile', files: [] };
  return await prepareCheckoutImage(mock.engine, image);
}

test('an image is used again only while its base is the same', async () => {
  const name = await nameOnBase('sha256:1');
  expect(await nameOnBase('sha256:1')).toBe(name);
  expect(await nameOnBase('sha256:2')).not.toBe(name);
});
