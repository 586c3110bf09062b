/** The server as a browser, another site and a careless link meet it. */
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { smallRun } from '../report/testdata/small-run.ts';
import type { ButtonAct } from './acts.ts';
import { startServer, type PageServer } from './server.ts';
import { requireStore, runOf } from './stored-runs.ts';
import { keepJudgedRun, keepRun } from './testdata/small-store.ts';

let store: string;
let server: PageServer;
const acts: ButtonAct[] = [];

beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'raft-lab-store-'));
  await keepJudgedRun(store, '1-calm', { stale: false });
  await keepJudgedRun(store, '2-stale', { stale: true });
  await keepJudgedRun(store, '3-damaged', { stale: false });
  await writeFile(join(store, '3-damaged/results.json'), '{"verdict": "pa');
  await keepRun(store, '4-running', smallRun({ stale: false }));
  await mkdir(join(store, 'grades'));
  await symlink('2-stale', join(store, 'latest'));
  await writeFile(join(store, 'secret'), 'secret');
  const act = (wanted: ButtonAct): Promise<void> => {
    acts.push(wanted);
    return wanted.do === 'kill' ? Promise.reject(new Error('n1 is not running')) : Promise.resolve();
  };
  server = await startServer({ store, port: 0, driven: { run: '4-running', act } });
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await rm(store, { recursive: true });
});

interface Said {
  readonly status: number | undefined;
  readonly text: string;
}

/** As it stands: `fetch` would tidy up the path, and not let the host be named. */
function ask(path: string, headers: Record<string, string> = {}, body?: string): Promise<Said> {
  const { hostname, port, host } = new URL(server.url);
  const method = body === undefined ? 'GET' : 'POST';
  return new Promise((resolve, reject) => {
    const asked = request({ hostname, port, path, method, headers: { host, ...headers } }, (response) => {
      let text = '';
      response.on('data', (chunk) => (text += String(chunk)));
      response.on('end', () => resolve({ status: response.statusCode, text }));
    });
    asked.on('error', reject);
    asked.end(body);
  });
}

describe('the runs', () => {
  test('are listed once, the newest first, with their outcomes', async () => {
    const { text } = await ask('/');
    const rows = [...text.matchAll(/<b class="badge ([\w-]+)".*?<a href="([^"]+)"/g)];
    expect(rows.map(([, state, link]) => `${link} ${state}`)).toEqual([
      '/runs/4-running/ running',
      '/runs/3-damaged/ damaged',
      '/runs/2-stale/ fail',
      '/runs/1-calm/ undecided',
    ]);
    expect(text).toContain('raft-lab check');
  });

  test.each([
    ['/?text=stale+%C3%97', ['2-stale']],
    ['/?state=damaged', ['3-damaged']],
    ['/?text=nobody', []],
  ])('%s finds %j', async (path, names) => {
    const { text } = await ask(path);
    expect([...text.matchAll(/href="\/runs\/([^/]+)/g)].map(([, name]) => name)).toEqual(names);
  });

  test('are compared two at a time', async () => {
    const { text } = await ask('/compare?run=1-calm&run=2-stale');
    const [differing = '', same = ''] = text.split('In this they are the same');
    expect(differing).toContain('linearizable');
    expect(same).toContain('seed');
    const one = await ask('/compare?run=1-calm');
    expect(one).toMatchObject({ status: 400, text: expect.stringContaining('1 were chosen') as unknown });
  });

  test('have their reports, and no other file', async () => {
    expect((await ask('/runs/2-stale/report.html')).text).toContain('Stale read');
    await symlink('../secret', join(store, '4-running/report.html'));
    for (const path of [
      ...['/runs/4-running/report.html', '/runs/../secret', '/runs/%2e%2e/report.html'],
      ...['/runs/1-calm%2f..%2f2-stale/report.html', '/runs/latest/report.html', '/runs/1-calm/plan.json'],
    ]) {
      const said = await ask(path);
      expect([path, said.status]).toEqual([path, 404]);
      expect(said.text).not.toContain('secret</');
    }
    expect((await ask('/runs/5-none/')).text).toContain('The store has no run &quot;5-none&quot;');
    expect((await ask('/runs/3-damaged/')).text).toContain('Its results.json is damaged');
  });
});

describe('a request to act', () => {
  const pause = JSON.stringify({ do: 'pause', node: 'n1' });
  const json = { 'content-type': 'application/json' };
  const path = '/runs/4-running/acts';

  test('needs the token of the link', async () => {
    for (const authorization of ['', 'Bearer ', 'Bearer null', `Bearer ${server.token}x`]) {
      const said = await ask(path, { ...json, authorization }, pause);
      expect(said).toEqual({ status: 403, text: expect.stringContaining('the whole link') as unknown });
    }
    expect(acts).toEqual([]);
    const authorization = `Bearer ${server.token}`;
    expect(await ask(path, { ...json, authorization }, pause)).toEqual({ status: 204, text: '' });
    expect(acts).toEqual([{ do: 'pause', node: 'n1' }]);
    const refused = await ask(path, { ...json, authorization }, pause.replace('pause', 'kill'));
    expect(refused).toEqual({ status: 409, text: 'n1 is not running' });
    expect((await ask(path, { ...json, authorization }, '{"do":"explode"}')).status).toBe(400);
    expect((await ask('/runs/1-calm/acts', { ...json, authorization }, pause)).status).toBe(400);
  });

  test.each([
    ['another site', { origin: 'http://example.org' }],
    ['a name that leads here', { host: 'example.org' }],
  ])('is not %s', async (_name, headers) => {
    const authorization = `Bearer ${server.token}`;
    const said = await ask(path, { ...json, authorization, ...headers }, pause);
    expect(said).toEqual({ status: 403, text: expect.stringContaining('only pages of its own') as unknown });
    expect((await ask('/', headers)).status).toBe(403);
  });
});

test('a wrong folder is refused with advice', async () => {
  await expect(requireStore(join(store, 'nowhere'))).rejects.toThrow(/There is no store at .*nowhere/);
  await expect(requireStore(join(store, '1-calm'))).rejects.toThrow(/is one run\. Name the store around it/);
  const port = Number(new URL(server.url).port);
  await expect(startServer({ store, port })).rejects.toThrow(
    /^port \d+ cannot be used: .*EADDRINUSE.*--port/,
  );
});

test('the list and the comparison show the skipped checks with their remedies', async () => {
  for (const path of ['/', '/compare?run=1-calm&run=2-stale'])
    expect((await ask(path)).text).toMatch(/skipped.*&quot;snapshot&quot;\. Implement it/);
});

test('results that cannot be read are damaged, not a run in progress', async () => {
  await keepRun(store, '5-unreadable', smallRun({ stale: false }));
  // A folder in its place cannot be read, not even by root.
  await mkdir(join(store, '5-unreadable/results.json'));
  expect((await runOf(store, '5-unreadable'))?.state.kind).toBe('damaged');
  await rm(join(store, '5-unreadable'), { recursive: true });
});
