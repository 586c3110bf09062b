/** Tests the files and the output of `raft-lab new`. `docs/course.long.test.ts` builds and runs the starters. */
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-new-'));
symlinkSync(join(import.meta.dirname, '../../raft-lab'), join(directory, 'raft-lab'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function create(language: string, folder: string) {
  const env = { ...process.env, RAFT_LAB_COMMAND: undefined };
  return spawnSync('sh', ['-c', `./raft-lab new ${language} ${folder}`], {
    cwd: directory,
    encoding: 'utf8',
    env,
  });
}

test('the commands and the links of a starter work from its folder', () => {
  const { stdout } = create('python', 'a/b');
  const verify = ['../../raft-lab', 'verify'].join(' ');
  expect(stdout.match(/(?<=^ {2}).*/gm)).toEqual(['cd a/b', verify]);
  const page = readFileSync(join(directory, 'a/b/README.md'), 'utf8');
  expect(page).toContain(`\n${verify} `);
  const links = page.match(/(?<=\]\()[^)#]+/g) ?? [];
  expect(links.length).toBeGreaterThan(2);
  expect(links.filter((link) => !existsSync(resolve(directory, 'a/b', link)))).toEqual([]);
});

test.each([
  ['go', 'raft-node'],
  ['java', 'classes/Node.class'],
  ['python', 'plumbing/__pycache__/client.pyc'],
  ['rust', 'target/release/my-node'],
  ['typescript', 'node_modules/typescript/package.json'],
])('in a %s project, git ignores the runs and %s, but no source', (language, built) => {
  create(language, language);
  const cwd = join(directory, language);
  const sources = readdirSync(cwd, { recursive: true, encoding: 'utf8' });
  const generated = ['store/latest/results.json', built];
  spawnSync('git', ['init'], { cwd });
  const check = ['-c', 'core.excludesFile=', 'check-ignore', ...sources, ...generated];
  expect(spawnSync('git', check, { cwd, encoding: 'utf8' }).stdout.trim().split('\n')).toEqual(generated);
});

test('every starter follows the steps of the course', () => {
  const starters = join(import.meta.dirname, '../../examples/starters');
  for (const language of readdirSync(starters))
    expect(JSON.parse(readFileSync(join(starters, language, 'raft-lab.json'), 'utf8'))).toMatchObject({
      steps: true,
    });
});

test('rejects a non-empty folder and an unknown language', () => {
  create('python', 'taken');
  expect(create('python', 'taken')).toMatchObject({
    status: 64,
    stdout: '',
    stderr: expect.stringMatching(/taken.*empty/),
  });
  expect(create('cobol', 'other')).toMatchObject({
    status: 64,
    stderr: expect.stringMatching(/cobol.*python/),
  });
});

test('writes an adapter, but never over an existing file', () => {
  expect(create('adapter', '')).toMatchObject({ status: 0 });
  const file = join(directory, 'store.yaml');
  expect(readFileSync(file, 'utf8')).toMatch(/^command: /m);
  writeFileSync(file, 'edited');
  expect(create('adapter', 'store.yaml')).toMatchObject({ status: 64 });
  expect(readFileSync(file, 'utf8')).toBe('edited');
});
