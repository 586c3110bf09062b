import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-docker-settings-'));
afterAll(() => rmSync(directory, { recursive: true }));

const script = `
import { getAuthConfig } from './testcontainers.ts';
import { whyNoCredentials } from './docker-settings.ts';
const user = (await getAuthConfig('registry.test'))?.username;
console.log(JSON.stringify({ whyNoCredentials, user, variable: process.env.DOCKER_AUTH_CONFIG }));`;

const valid = JSON.stringify({ auths: { 'registry.test': { username: 'ada', password: 'secret' } } });

test.each([
  ['valid', (file: string) => writeFileSync(file, valid), { user: 'ada' }],
  ['empty', (file: string) => writeFileSync(file, ''), /config\.json is empty$/],
  ['cut off', (file: string) => writeFileSync(file, valid.slice(0, -2)), /config\.json is not JSON$/],
  ['unreadable', (file: string) => mkdirSync(file), /config\.json cannot be read/],
])('Testcontainers loads if config.json is %s', (_, write, expected) => {
  const folder = mkdtempSync(join(directory, 'settings-'));
  write(join(folder, 'config.json'));
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
    cwd: import.meta.dirname,
    env: { DOCKER_CONFIG: folder },
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  expect(JSON.parse(stdout)).toEqual(
    expected instanceof RegExp ? { whyNoCredentials: expect.stringMatching(expected) } : expected,
  );
});
