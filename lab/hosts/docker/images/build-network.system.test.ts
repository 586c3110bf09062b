/** The registries are a server that this file starts, and which the lab takes for its proxy. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { buildLimits, type BuildEnd } from '../../build-watch.ts';
import { buildProject } from '../../project/build-project.ts';
import { containedBuild } from '../contained-build.ts';
import { describeWithEngine } from '../testing/test-engine.ts';
import { buildSubmissionImage } from './submission-image.ts';

const containerCases = await describeWithEngine();
const packageBytes = 3_000_000;
const { signal } = new AbortController();

containerCases('the network of a build', (echoImage) => {
  const targets: (string | undefined)[] = [];
  const registry = createServer((_request, response) => response.end(Buffer.alloc(packageBytes)));
  registry.on('connect', ({ url }, socket) => {
    targets.push(url);
    if (url !== 'registry.npmjs.org:80') return void socket.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    registry.emit('connection', socket);
  });
  const usual = process.env.https_proxy;
  let port: number;
  beforeAll(async () => {
    await once(registry.listen(0, '127.0.0.1'), 'listening');
    ({ port } = registry.address() as AddressInfo);
    process.env.https_proxy = `http://127.0.0.1:${port}`;
  });
  afterAll(async () => {
    if (usual === undefined) delete process.env.https_proxy;
    else process.env.https_proxy = usual;
    await registry[Symbol.asyncDispose]();
  });

  const download = (url: string): string =>
    `node -e "fetch('${url}').then((r) => r.bytes()).then((b) => console.log('got', b.length))"`;
  // Every build here fails in the end, and so leaves no image.
  async function inFolder<Result>(
    line: string,
    build: (directory: string) => Promise<Result>,
  ): Promise<Result> {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-network-'));
    await writeFile(join(folder.path, 'Dockerfile'), `FROM ${echoImage}\n${line}\n`);
    await writeFile(join(folder.path, '.dockerignore'), 'Dockerfile\n');
    return await build(folder.path);
  }
  const graded = (line: string): Promise<BuildEnd> =>
    inFolder(line, (directory) => {
      const tag = `raft-lab/submission-test:${randomBytes(6).toString('hex')}`;
      return buildSubmissionImage({ directory, dockerfile: 'Dockerfile', tag, limits: buildLimits, signal });
    });

  test('reaches a package registry, and is not blamed for a later error', async () => {
    const end = await graded(`RUN ${download('http://registry.npmjs.org/a')}; exit 3`);
    expect(end.output).toContain(`got ${packageBytes}`);
    expect(end).toEqual({ problem: expect.stringMatching(/code: 3$/), output: end.output });
  });

  test('is blamed if a registry cannot be reached', async () => {
    const end = await graded(`RUN ${download('https://pypi.org/simple/a')} 2>/dev/null`);
    expect(end).toMatchObject({ lackedNetwork: true, problem: expect.stringMatching(/pypi\.org \(.*502/) });
  });

  test("reaches nothing else, also for the user's own project", async () => {
    targets.length = 0;
    const line = `RUN ${download(`http://127.0.0.1:${port}/`)} || ${download('http://packages.invalid/')}`;
    const building = inFolder(line, (folder) =>
      buildProject({ kind: 'project', folder, manifest: { dockerfile: 'Dockerfile' } }, 'docker', {
        logLine: () => undefined,
        signal,
        out: undefined,
      }),
    );
    await expect(building).rejects.toThrow(/reach packages\.invalid/);
    expect(targets).toEqual([]);
  });

  test('does not let the engine download in its place', async () => {
    for (const line of [`ADD http://127.0.0.1:${port}/a /a`, `COPY --from=127.0.0.1:${port}/a /a /a`])
      expect(await graded(line)).toMatchObject({ lackedNetwork: true, output: '' });
  });

  test("is also that of a manifest's build command", async () => {
    const line = `${download('http://registry.npmjs.org/a')} && ${download('http://packages.invalid/')}`;
    const end = await inFolder('', (directory) =>
      containedBuild({ line, directory, image: echoImage, limits: buildLimits, reach: 'registries', signal }),
    );
    expect(end).toMatchObject({
      lackedNetwork: true,
      output: expect.stringContaining(`got ${packageBytes}`),
    });
  });
});
