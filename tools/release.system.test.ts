/**
 * Tests what a release consists of: a version, a changelog section, and a commit on the package's branch.
 * @background
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { labVersion } from '../lab/support/lab-version.ts';

const root = join(import.meta.dirname, '..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test("the newest section of the changelog has the package's version", () => {
  expect(/^## (\d\S*)/m.exec(read('CHANGELOG.md'))?.[1]).toBe(labVersion());
});

test.each(['checker/package.json', 'node/package.json', 'workloads/package.json', 'package-lock.json'])(
  '%s has the same version',
  (path) => {
    expect(JSON.parse(read(path))).toMatchObject({ version: labVersion() });
  },
);

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-release-'));
afterAll(() => rmSync(directory, { recursive: true }));

function shell(folder: string, command: string): string {
  const author = { GIT_AUTHOR_NAME: 'test', GIT_AUTHOR_EMAIL: 'test@localhost' };
  const env = {
    ...process.env,
    ...author,
    GIT_COMMITTER_NAME: 'test',
    GIT_COMMITTER_EMAIL: 'test@localhost',
  };
  return execFileSync('bash', ['-ec', command], {
    cwd: join(directory, folder),
    env,
    encoding: 'utf8',
  }).trim();
}

/** Returns the commits of the branch after a release of `version`, newest first. */
function release(clone: string, version: string): string[] {
  const packs = join(clone, '.cache/packs');
  mkdirSync(join(directory, packs, 'package'), { recursive: true });
  writeFileSync(join(directory, packs, 'package/package.json'), JSON.stringify({ name: 'lab', version }));
  shell(packs, 'tar -czf lab-0.tgz package');
  return shell(clone, 'tools/package-branch.sh lab package && git rev-list package').split('\n');
}

test('a release keeps the earlier commits of the package branch, also in a fresh clone', () => {
  cpSync(join(root, 'tools/package-branch.sh'), join(directory, 'origin/tools/package-branch.sh'));
  shell('origin', 'git init -q . && git add tools && git commit -qm tools');
  const first = release('origin', '1.0.0');
  const second = release('origin', '1.1.0');
  expect(second.slice(1)).toEqual(first);

  shell('.', 'git clone -q origin clone');
  expect(release('clone', '1.1.0')).toEqual(second);
  expect(release('clone', '1.2.0').slice(1)).toEqual(second);
  expect(JSON.parse(shell('clone', 'git show package:package.json'))).toMatchObject({ version: '1.2.0' });
});
