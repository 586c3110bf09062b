/** @isolated because Testcontainers reads Docker's credentials only once. */
import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import Docker from 'dockerode';
import { mockEngine } from '../testdata/engine-mock.ts';

// Testcontainers reads the credentials when it is loaded.
process.env.DOCKER_AUTH_CONFIG = JSON.stringify({
  auths: { 'mirror.example': { auth: btoa('ada:secret') } },
});
const { pullImage } = await import('./pull-image.ts');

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

test('pulls from the mirror of Testcontainers with the stored login, and restores the name', async () => {
  let login: unknown;
  await using mock = await mockEngine((path, response) => {
    if (path.endsWith('/json')) response.writeHead(404).end();
    if (path === '/images/create') login = JSON.parse(atob(String(response.req.headers['x-registry-auth'])));
    return {};
  });
  process.env.TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX = 'mirror.example/hub';
  await pullImage(mock.engine, 'node:24').finally(
    () => delete process.env.TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX,
  );
  expect(login).toMatchObject({ username: 'ada', password: 'secret' });
  expect(mock.requests.map(decodeURIComponent)).toEqual([
    expect.stringContaining('fromImage=mirror.example/hub/node'),
    expect.anything(),
    '/images/mirror.example/hub/node:24/tag?repo=node:24',
  ]);
});
