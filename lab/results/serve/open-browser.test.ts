/** For the lab, the program that `xdg-open` starts is the user's browser. */
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { openBrowser } from './open-browser.ts';

const onLinux = process.platform === 'linux' ? test : test.skip;
const link = 'http://127.0.0.1:1/runs/a/#token=b';

let directory: string;
let env: NodeJS.ProcessEnv;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-browser-'));
  env = { PATH: directory, DISPLAY: ':9' };
});
afterEach(() => rm(directory, { recursive: true }));

async function layOpener(script: string): Promise<void> {
  const file = join(directory, 'xdg-open');
  await writeFile(file, `#!/bin/sh\n${script}\n`);
  await chmod(file, 0o755);
}

onLinux('is given the link', async () => {
  await layOpener(`echo "$1" > ${directory}/opened`);
  expect(await openBrowser(link, env)).toBeUndefined();
  expect(await readFile(join(directory, 'opened'), 'utf8')).toBe(`${link}\n`);
});

onLinux('may be missing, for one of three reasons', async () => {
  expect(await openBrowser(link, env)).toBe('there is no xdg-open');
  await layOpener('exit 3');
  expect(await openBrowser(link, env)).toBe('xdg-open found no browser');
  expect(await openBrowser(link, { PATH: directory })).toBe('there is no display');
});
