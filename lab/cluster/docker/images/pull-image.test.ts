import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import Docker from 'dockerode';
import { pullImage } from './pull-image.ts';

/** An engine whose registry says one thing, and then nothing more. */
function stalledEngine(): { readonly engine: Docker; readonly answer: Readable } {
  const answer = new Readable({ read: () => undefined });
  answer.push('{"status":"Pulling from library/node"}\n');
  return { engine: Object.assign(new Docker(), { pull: () => Promise.resolve(answer) }), answer };
}

test('a download that stands still is given up, also when it had begun', async () => {
  const { engine, answer } = stalledEngine();
  const pulling = pullImage(engine, 'node:24', { firstSignMs: 5_000, standstillMs: 50 });
  await expect(pulling).rejects.toThrow('0.05 s');
  expect(answer.destroyed).toBe(true);
});
