import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { LabError } from '../../../support/lab-error.ts';
import { chooseProxyImage, type ProxySources } from './proxy-image.ts';

let checkout: string;
beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'raft-lab-checkout-'));
  mkdirSync(join(checkout, '.cache/bin'), { recursive: true });
});
afterEach(() => rmSync(checkout, { recursive: true }));

/**
 * Returns a fake container engine without images. Pulls and builds fail until the test enables them in `can`.
 */
function machine() {
  const can = { pull: false, build: false };
  const attempts: string[] = [];
  const images = new Set<string>();
  const attempt = (how: keyof typeof can) => (image: string) => {
    attempts.push(how);
    if (!can[how]) return Promise.reject(new Error(`Command failed\nno ${how}\n`));
    images.add(image);
    return Promise.resolve();
  };
  const sources: ProxySources = {
    has: (image) => Promise.resolve(images.has(image)),
    pull: attempt('pull'),
    build: attempt('build'),
    builtIn: () => Promise.resolve('raft-lab/links:1'),
    workspace: () => checkout,
  };
  return { can, attempts, sources, choose: () => chooseProxyImage(sources, () => undefined) };
}

function failedMinutesAgo(minutes: number): void {
  const then = new Date(Date.now() - minutes * 60_000);
  utimesSync(join(checkout, '.cache/toxiproxy-unavailable'), then, then);
}

test('the official image is pulled once', async () => {
  const { can, attempts, choose } = machine();
  can.pull = true;
  await choose();
  expect(await choose()).toEqual({
    name: 'toxiproxy',
    version: '2.13.0',
    image: 'ghcr.io/shopify/toxiproxy:2.13.0',
  });
  expect(attempts).toEqual(['pull']);
});

test('without a registry, Toxiproxy is built once', async () => {
  const { can, attempts, choose } = machine();
  can.build = true;
  await choose();
  expect(await choose()).toMatchObject({ name: 'toxiproxy', image: 'raft-lab/toxiproxy:2.13.0' });
  expect(attempts).toEqual(['pull', 'build']);
});

test('falls back to the built-in proxy with both reasons, and does not retry for the next cluster', async () => {
  const { attempts, choose } = machine();
  const first = await choose();
  expect(first).toMatchObject({
    name: 'built-in',
    reason: expect.stringMatching(/\(no pull\).*\(no build\)/),
  });
  expect(await choose()).toEqual(first);
  expect(attempts).toEqual(['pull', 'build']);
});

test.each([true, false])('a fallback that works prints no error (can build: %s)', async (build) => {
  const { can, sources } = machine();
  can.build = build;
  const lines: string[] = [];
  await chooseProxyImage(sources, (line) => lines.push(line));
  expect(lines).not.toEqual([]);
  expect(lines.join()).not.toMatch(/cannot|no pull|no build/);
});

test('a failed pull is tried again later', async () => {
  const { can, choose } = machine();
  await choose();
  can.pull = true;
  failedMinutesAgo(16);
  expect(await choose()).toMatchObject({ name: 'toxiproxy' });
});

test('`make toxiproxy` takes effect at once', async () => {
  const { can, choose } = machine();
  await choose();
  failedMinutesAgo(1);
  writeFileSync(join(checkout, '.cache/bin/toxiproxy-server'), '');
  can.build = true;
  expect(await choose()).toMatchObject({ name: 'toxiproxy' });
});

test('an installed lab cannot build a substitute, and reports why the pull failed', async () => {
  const workspace = (message: string): string => {
    throw new LabError('image', message);
  };
  const choice = chooseProxyImage({ ...machine().sources, workspace }, () => undefined);
  await expect(choice).rejects.toMatchObject({ code: 'image', message: expect.stringContaining('no pull') });
});
