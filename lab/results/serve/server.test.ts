/** Tests the server's routes, including cross-origin requests and paths outside the results folder. */
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { describeSkip } from '../../support/check-outcome.ts';
import { markup } from '../../support/escape.ts';
import { judge } from '../../check/verdict.ts';
import { smallRun } from '../report/testdata/small-run.ts';
import type { ButtonAction } from './actions.ts';
import { startServer, type PageServer } from './server.ts';
import { requireStore, runOf } from './stored-runs.ts';
import { storeCheckedRun, storeRun } from './testdata/small-store.ts';

let store: string;
let server: PageServer;
const actions: ButtonAction[] = [];
const refusal = 'n1 is not running';

beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'raft-lab-store-'));
  await storeCheckedRun(store, '1-calm', { stale: false });
  await storeCheckedRun(store, '2-stale', { stale: true });
  await storeCheckedRun(store, '3-damaged', { stale: false });
  await writeFile(join(store, '3-damaged/results.json'), '{"verdict": "pa');
  await storeRun(store, '4-running', smallRun({ stale: false }));
  await mkdir(join(store, 'grades'));
  await symlink('2-stale', join(store, 'latest'));
  await writeFile(join(store, 'secret'), 'secret');
  const perform = (wanted: ButtonAction): Promise<void> => {
    actions.push(wanted);
    return wanted.do === 'kill' ? Promise.reject(new Error(refusal)) : Promise.resolve();
  };
  server = await startServer({ store, port: 0, driven: { run: '4-running', perform } });
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await rm(store, { recursive: true });
});

interface Reply {
  readonly status: number | undefined;
  readonly text: string;
}

/** Sends a raw request. `fetch` would normalize the path and does not allow setting the Host header. */
function send(path: string, headers: Record<string, string> = {}, body?: string): Promise<Reply> {
  const { hostname, port, host, pathname } = new URL(server.url);
  const method = body === undefined ? 'GET' : 'POST';
  return new Promise((resolve, reject) => {
    const outgoing = request(
      { hostname, port, path: pathname + path.slice(1), method, headers: { host, ...headers } },
      (response) => {
        let text = '';
        response.on('data', (chunk) => (text += String(chunk)));
        response.on('end', () => resolve({ status: response.statusCode, text }));
      },
    );
    outgoing.on('error', reject);
    outgoing.end(body);
  });
}

describe('the runs', () => {
  test('are listed once each, newest first, with their outcomes', async () => {
    const { text } = await send('/');
    const rows = [...text.matchAll(/<b class="badge ([\w-]+)".*?<a href="([^"]+)"/g)];
    expect(rows.map(([, state, link]) => `${link} ${state}`)).toEqual([
      'runs/4-running/ running',
      'runs/3-damaged/ damaged',
      'runs/2-stale/ fail',
      'runs/1-calm/ undecided',
    ]);
    expect(text).toContain('raft-lab check');
  });

  test.each([
    ['/?text=stale+%C3%97', ['2-stale']],
    ['/?state=damaged', ['3-damaged']],
    ['/?text=nobody', []],
  ])('%s finds %j', async (path, names) => {
    const { text } = await send(path);
    expect([...text.matchAll(/href="runs\/([^/]+)/g)].map(([, name]) => name)).toEqual(names);
  });

  test('are compared two at a time', async () => {
    const { text } = await send('/compare?run=1-calm&run=2-stale');
    const [, differing = '', same = ''] = text.split('<table class="compared">');
    expect(differing).toContain('linearizable');
    expect(same).toContain('seed');
    const single = await send('/compare?run=1-calm');
    expect(single).toMatchObject({ status: 400, text: expect.stringMatching(/<p>[^<]*\b1\b/) as unknown });
  });

  test('expose their report and no other file', async () => {
    expect((await send('/runs/2-stale/report.html')).text).toContain('v200');
    await symlink('../secret', join(store, '4-running/report.html'));
    for (const path of [
      ...['/runs/4-running/report.html', '/runs/../secret', '/runs/%2e%2e/report.html'],
      ...['/runs/1-calm%2f..%2f2-stale/report.html', '/runs/latest/report.html', '/runs/1-calm/plan.json'],
    ]) {
      const reply = await send(path);
      expect([path, reply.status]).toEqual([path, 404]);
      expect(reply.text).not.toContain('secret</');
    }
    expect(await send('/runs/5-none/')).toEqual({ status: 404, text: expect.stringContaining('5-none') });
    expect(await send('/runs/3-damaged/')).toEqual({
      status: 500,
      text: expect.stringContaining('results.json'),
    });
  });
});

test.each([
  '',
  'compare?run=1-calm&run=2-stale',
  'runs/2-stale/report.html',
  'runs/4-running/',
  'runs/4-running/live',
  'runs/4-running/acts',
])('/%s requires the token', async (path) => {
  const init = path.endsWith('acts') ? { method: 'POST' } : {};
  for (const base of ['/', '/another-token/']) {
    const reply = await fetch(new URL(base + path, server.url), init);
    expect([reply.status, await reply.text()]).toEqual([403, expect.stringContaining('token')]);
  }
});

test('the link for the command line of a browser has no token, and works once', async () => {
  const link = server.oneTimeLink('runs/2-stale/');
  expect(server.url).not.toContain(link);
  expect((await fetch(link)).url).toBe(`${server.url}runs/2-stale/report.html`);
  expect((await fetch(link)).status).toBe(403);
});

describe('an action request', () => {
  const pause = JSON.stringify({ do: 'pause', node: 'n1' });
  const json = { 'content-type': 'application/json' };
  const path = '/runs/4-running/acts';

  test('is performed if it is valid', async () => {
    expect(await send(path, json, pause)).toEqual({ status: 204, text: '' });
    expect(actions).toEqual([{ do: 'pause', node: 'n1' }]);
    const refused = await send(path, json, pause.replace('pause', 'kill'));
    expect(refused).toEqual({ status: 409, text: refusal });
    expect((await send(path, json, '{"do":"explode"}')).status).toBe(400);
    expect((await send('/runs/1-calm/acts', json, pause)).status).toBe(400);
  });

  test.each([
    ['another origin', { origin: 'http://example.org' }],
    ['a foreign Host header', { host: 'example.org' }],
  ])('is rejected with %s, even if the token is valid', async (_name, headers) => {
    const reply = await send(path, { ...json, ...headers }, pause);
    expect(reply.status).toBe(403);
    expect((await send('/', headers)).status).toBe(403);
  });
});

test('an invalid store or a busy port is rejected with the command or flag that fixes it', async () => {
  const missing = join(store, 'nowhere');
  await expect(requireStore(missing)).rejects.toThrow(`test --out ${missing}`);
  await expect(requireStore(join(store, '1-calm'))).rejects.toThrow(new RegExp(`serve ${store}$`));
  const port = Number(new URL(server.url).port);
  await expect(startServer({ store, port })).rejects.toMatchObject({
    code: 'port',
    message: expect.stringMatching(new RegExp(`${port}.*EADDRINUSE.*--port`)),
  });
});

test('the list and the comparison show the skipped checks with their remedies', async () => {
  const { skipped } = judge(smallRun({ stale: false }));
  expect(skipped.map(({ name }) => name)).toContain('compaction');
  for (const path of ['/', '/compare?run=1-calm&run=2-stale']) {
    const { text } = await send(path);
    for (const skip of skipped) expect(text).toContain(markup`${describeSkip(skip)}`.text);
  }
});

test('a run with an unreadable results.json is damaged, not running', async () => {
  await storeRun(store, '5-unreadable', smallRun({ stale: false }));
  // Make the file unreadable by creating it as a directory. Unlike `chmod`, this also works for root.
  await mkdir(join(store, '5-unreadable/results.json'));
  expect((await runOf(store, '5-unreadable'))?.state.kind).toBe('damaged');
  await rm(join(store, '5-unreadable'), { recursive: true });
});
