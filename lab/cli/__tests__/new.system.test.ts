/**
 * Tests the files and the output of `raft-lab new`. `docs/__tests__/tutorial.system.test.ts` builds and runs the starters.
 * @background
 */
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
import { parse } from 'yaml';
import { labRoot } from '../../support/lab-root.ts';
import { languages, workflowFile, writeStarter } from '../handout/starter.ts';

const directory = mkdtempSync(join(tmpdir(), 'raft-lab-new-'));
symlinkSync(join(import.meta.dirname, '../../../raft-lab'), join(directory, 'raft-lab'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function create(language: string, folder: string) {
  const env = { ...process.env, RAFT_LAB_COMMAND: undefined };
  return spawnSync('sh', ['-c', `./raft-lab new ${language} ${folder}`], {
    cwd: directory,
    encoding: 'utf8',
    env,
  });
}

const read = (...path: string[]): string => readFileSync(join(directory, ...path), 'utf8');

test("the printed commands and those of the README work from a starter's folder", () => {
  const { stdout } = create('python', 'a/b');
  expect(stdout.match(/(?<=^ {2}).*/gm)).toEqual(['cd a/b', '../../raft-lab verify']);
  const [verify, setup] = read('a/b/README.md').match(/(?<=```sh\n)[^#]*/g) ?? [];
  const script = `${setup} && cd "$0" && ${verify} --help`;
  expect(spawnSync('sh', ['-c', script, join(directory, 'a/b')], { cwd: labRoot }).status).toBe(0);
});

test.each(readdirSync(join(labRoot, 'examples/starters')))(
  'a %s starter refers to no other folder, and to no solution',
  async (language) => {
    expect(languages).toContain(language);
    const folder = join(directory, 'templates', language);
    await writeStarter(language, folder, {});
    const outside = [labRoot, directory, '../../', '../raft-lab', 'examples/solved', 'git apply'];
    for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
      const text = entry.isFile() ? readFileSync(join(entry.parentPath, entry.name), 'utf8') : '';
      expect([entry.name, outside.filter((path) => text.includes(path))]).toEqual([entry.name, []]);
    }
    const links = read('templates', language, 'README.md').match(/(?<=(?<!\[Type)\]\()[^)#]+/g) ?? [];
    expect(links).toContain(workflowFile);
    expect(links.filter((link) => !existsSync(resolve(folder, link)))).toEqual([]);
  },
);

test('the workflow and the README use the lab that --lab names', () => {
  create('go', 'pinned --lab school/lab@1234567 --step 1,2');
  const action = {
    uses: './raft-lab',
    with: { 'working-directory': 'submission', run: "verify --step '1,2'" },
  };
  expect(parse(read('pinned', workflowFile))).toMatchObject({
    env: { LAB_REPOSITORY: 'school/lab', LAB_REF: '1234567' },
    jobs: { verify: { steps: expect.arrayContaining([action]) } },
  });
  expect(read('pinned/README.md')).toContain('/school/lab/blob/1234567/docs/learn/1-election.md)');
  expect(read('pinned/README.md')).toContain('git checkout 1234567');
});

test.each(['--lab', '--step', '--rubric'])('an invalid %s creates no starter', (flag) => {
  expect(create('go', `invalid ${flag} x`)).toMatchObject({
    status: 64,
    stderr: expect.stringContaining(flag),
  });
  expect(existsSync(join(directory, 'invalid'))).toBe(false);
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
  const starters = join(import.meta.dirname, '../../../examples/starters');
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
