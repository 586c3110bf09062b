/** Tests that the web server for runs is available from the start of a run, and exits when it should. */
import { spawn } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { expectPlayground } from '../testdata/visit-playground.ts';

const main = join(import.meta.dirname, '../main.ts');
const singleNodeScript = join(import.meta.dirname, '../testdata/single-node.mjs');
const pollIntervalMs = 100;

let store: string;
beforeEach(async () => {
  store = await mkdtemp(join(tmpdir(), 'raft-lab-serve-'));
});
afterEach(() => rm(store, { recursive: true, force: true }));

/** @param during called with the first link that the lab prints */
async function raftLab(
  args: readonly string[],
  during: (link: string, pid: number) => Promise<void>,
): Promise<{ readonly exitCode: unknown; readonly stderr: string }> {
  // Clear the display variables, so that `--open` cannot launch a real browser.
  const env = { ...process.env, DISPLAY: '', WAYLAND_DISPLAY: '' };
  const child = spawn(process.execPath, ['--conditions=raft-lab:source', main, ...args], { env });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  let stderr = '';
  let visit: Promise<void> | undefined;
  child.stdout.resume();
  child.stderr.on('data', (chunk) => {
    stderr += String(chunk);
    const [link] = /http:\S+(?=\s)/.exec(stderr) ?? [];
    if (link !== undefined) visit ??= during(link, child.pid ?? 0);
  });
  const exitCode = await ended;
  await visit;
  return { exitCode, stderr };
}

const isServed = (link: string): Promise<boolean> =>
  fetch(link).then(
    ({ ok }) => ok,
    () => false,
  );

test('--open serves a run from its start, until the store is deleted', async () => {
  const command = `${process.execPath} ${singleNodeScript}`;
  const brief = ['--nodes', '1', '--time', '2', '--nemesis', 'none', '--rate', '100'];
  let shown = '';
  const { exitCode, stderr } = await raftLab(
    ['test', '--cmd', command, ...brief, '--out', store, '--open'],
    async (link) => {
      shown = link;
      expect(await isServed(link)).toBe(true);
    },
  );
  expect(stderr.split(shown)[1]).toMatch(/browser.*link/);
  expect(exitCode).toBe(0);
  // The run's page is still served after the run has ended.
  expect(await isServed(shown)).toBe(true);
  await rm(store, { recursive: true });
  while (await isServed(shown)) await sleep(pollIntervalMs);
});

test('serve runs until Ctrl-C, and rejects a port that is in use', async () => {
  await mkdir(join(store, 'runs'));
  const serve = ['serve', join(store, 'runs'), '--port'];
  const { exitCode, stderr } = await raftLab([...serve, '0'], async (link, pid) => {
    expect(await isServed(link)).toBe(true);
    const second = await raftLab([...serve, new URL(link).port], () => Promise.resolve());
    expect(second).toEqual({
      exitCode: 4,
      stderr: expect.stringContaining('--port') as unknown,
    });
    process.kill(pid, 'SIGINT');
  });
  expect(stderr).toContain('raft-lab test --out');
  expect(exitCode).toBe(0);
});

test('playground serves its page from a checkout', () =>
  expectPlayground(join(import.meta.dirname, '../../../raft-lab'), {
    cwd: store,
    env: { PATH: process.env.PATH },
  }));

test('playground lists the scenarios if the name is unknown', async () => {
  const { exitCode, stderr } = await raftLab(['playground', 'figure-9'], () => Promise.resolve());
  expect(stderr).toMatch(/figure-9[^]*first-election[^]*figure-8/);
  expect(exitCode).toBe(64);
});
