/** Replaces `xdg-open` with a shell script, so that no real browser is started. */
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { openBrowser } from './open-browser.ts';

const onLinux = testOnLinux('opening a browser with xdg-open');
const link = 'http://127.0.0.1:1/runs/a/#token=b';

let directory: string;
let env: NodeJS.ProcessEnv;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-browser-'));
  env = { PATH: directory, DISPLAY: ':9' };
});
afterEach(() => rm(directory, { recursive: true }));

async function installOpener(script: string): Promise<void> {
  const file = join(directory, 'xdg-open');
  await writeFile(file, `#!/bin/sh\n${script}\n`);
  await chmod(file, 0o755);
}

onLinux('passes the link to xdg-open', async () => {
  await installOpener(`echo "$1" > ${directory}/opened`);
  expect(await openBrowser(link, env)).toBeUndefined();
  expect(await readFile(join(directory, 'opened'), 'utf8')).toBe(`${link}\n`);
});

onLinux(
  'returns a different reason for a missing opener, a failed opener and a missing display',
  async () => {
    const missing = await openBrowser(link, env);
    await installOpener('exit 3');
    const reasons = [missing, await openBrowser(link, env), await openBrowser(link, { PATH: directory })];
    expect(new Set(reasons.filter((reason) => reason !== undefined)).size).toBe(3);
    expectGolden(`${reasons.join('\n')}\n`, new URL('testdata/no-browser.txt', import.meta.url));
  },
);
