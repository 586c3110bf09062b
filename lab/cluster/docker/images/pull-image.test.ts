import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import Docker from 'dockerode';
import { pullImage } from './pull-image.ts';

/** Returns a fake container engine whose pull emits one progress event and then stalls. */
function stalledEngine(): { readonly engine: Docker; readonly response: Readable } {
  const response = new Readable({ read: () => undefined });
  response.push('{"status":"Pulling from library/node"}\n');
  return { engine: Object.assign(new Docker(), { pull: () => Promise.resolve(response) }), response };
}

test('aborts a download that stalls after it has started', async () => {
  const { engine, response } = stalledEngine();
  const pulling = pullImage(engine, 'node:24', { firstResponseMs: 5_000, stallMs: 50 });
  await expect(pulling).rejects.toThrow('0.05 s');
  expect(response.destroyed).toBe(true);
});
